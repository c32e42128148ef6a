// Questions to the server's engine from threads that may wait for the answer.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <vector>

#include "agent/server/keyring/front_end.hpp"

namespace drover::agent::secrets {

class Inquiries {
public:
    explicit Inquiries(const Reception::Engine& engine) : engine_{engine} {}

    // A response with a failure is an error.
    using Answer = Result<server::ResponsePtr>;
    [[nodiscard]] Answer as_server(schema::Request question);
    // With the authentication of a request that Reception has received.
    [[nodiscard]] Answer on_behalf(const schema::Request& received, schema::Request question);
    // `need` as in schema::AccessCheck.
    [[nodiscard]] Result<void> require(const schema::Request& received, const std::string& need);
    // Asks the hosts of these servers at the same time. The answers are in the order of the ids.
    [[nodiscard]] std::vector<Answer> of_servers(const std::vector<std::uint64_t>& raft_ids,
                                                 schema::Request question);
    [[nodiscard]] Result<std::uint32_t> feature_level(schema::Consistency consistency);

    // False once it is stopped.
    bool rest(Duration time);
    // Every wait ends, now and from now on.
    void stop();

private:
    using Slot = std::shared_ptr<server::ResponsePtr>;
    [[nodiscard]] Answer await(schema::Request question);
    [[nodiscard]] OnResponse filling(const Slot& slot) const;
    [[nodiscard]] Answer await_filled(const Slot& answer);

    struct Shared {
        std::mutex mutex;
        std::condition_variable changed;
        bool is_stopped{};
    };
    const Reception::Engine& engine_;
    std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();  // an answer may come late
};

}  // namespace drover::agent::secrets
