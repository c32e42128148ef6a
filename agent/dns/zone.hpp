// What the names below the agent's domain mean, and the records that answer them. Pure.
#pragma once

#include <optional>
#include <random>
#include <string>
#include <vector>

#include "agent/dns/message.hpp"

namespace drover::schema {
class ServiceRegistration;
}

namespace drover::agent::dns {

// Names are in lower case. None: it is not known yet.
class Directory {
public:
    using Instances = std::vector<const schema::ServiceRegistration*>;

    Directory() = default;
    Directory(const Directory&) = delete;
    Directory& operator=(const Directory&) = delete;
    virtual ~Directory() = default;

    // Those that fail too. They last until the directory next changes.
    [[nodiscard]] virtual std::optional<Instances> instances(const std::string& space,
                                                             const std::string& service) = 0;
    [[nodiscard]] virtual std::optional<bool> has_services(const std::string& space) = 0;
};

class Zone {
public:
    Zone(Name domain, Directory& directory, std::uint32_t seed)
        : domain_{std::move(domain)}, directory_{directory}, chance_{seed} {}

    // None where the directory does not know yet.
    [[nodiscard]] std::optional<Reply> answer(const Question& question);

private:
    [[nodiscard]] std::optional<Reply> answer_inside(Name name, Type type);
    [[nodiscard]] std::optional<Reply> answer_service(const std::string& space, Name name,
                                                      Type type);
    [[nodiscard]] Reply locations_of(const Directory::Instances& instances) const;

    const Name domain_;
    Directory& directory_;
    std::minstd_rand chance_;
};

}  // namespace drover::agent::dns
