// Maps the names below the agent's domain to DNS records. It does no I/O.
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

// The zone's source of services. Names are in lower case, and nullopt means that the data is not
// cached yet.
class Directory {
public:
    using Instances = std::vector<const schema::ServiceRegistration*>;

    Directory() = default;
    Directory(const Directory&) = delete;
    Directory& operator=(const Directory&) = delete;
    virtual ~Directory() = default;

    // Returns all instances, including unhealthy ones. The pointers are valid until the directory
    // changes.
    [[nodiscard]] virtual std::optional<Instances> instances(const std::string& space,
                                                             const std::string& service) = 0;
    [[nodiscard]] virtual std::optional<bool> has_services(const std::string& space) = 0;
};

class Zone {
public:
    Zone(Name domain, Directory& directory, std::uint32_t seed)
        : domain_{std::move(domain)}, directory_{directory}, random_{seed} {}

    // Returns nullopt if the directory has not cached the required data yet.
    [[nodiscard]] std::optional<Reply> answer(const Question& question);

private:
    [[nodiscard]] std::optional<Reply> answer_inside(Name name, Type type);
    [[nodiscard]] std::optional<Reply> answer_service(const std::string& space, Name name,
                                                      Type type);
    [[nodiscard]] Reply locations_of(const Directory::Instances& instances) const;

    const Name domain_;
    Directory& directory_;
    std::minstd_rand random_;
};

}  // namespace drover::agent::dns
