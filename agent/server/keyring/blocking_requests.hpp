// Synchronous requests to the server's engine, for threads that may block.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <vector>

#include "agent/server/keyring/front_end.hpp"

namespace drover::agent::secrets {

class BlockingRequests {
public:
    explicit BlockingRequests(const FrontEnd::Engine& engine) : engine_{engine} {}

    // A response that carries a failure is returned as an error.
    using Answer = Result<server::ResponsePtr>;
    [[nodiscard]] Answer as_server(schema::Request outgoing);
    // Sends a request with the credentials of `received`, which has already passed FrontEnd.
    [[nodiscard]] Answer on_behalf(const schema::Request& received, schema::Request outgoing);
    // Checks that the sender of `received` has the permission `need` (see schema::AccessCheck).
    [[nodiscard]] Result<void> require(const schema::Request& received, const std::string& need);
    // Sends the request to these servers in parallel. The results are in the order of `raft_ids`.
    [[nodiscard]] std::vector<Answer> of_servers(const std::vector<std::uint64_t>& raft_ids,
                                                 schema::Request outgoing);
    [[nodiscard]] Result<std::uint32_t> feature_level(schema::Consistency consistency);

    // Sleeps for `time`. Returns false once stop() has been called.
    bool sleep_unless_stopped(Duration time);
    // Ends all current waits, and makes later ones return immediately.
    void stop();

private:
    using Slot = std::shared_ptr<server::ResponsePtr>;
    [[nodiscard]] Answer await(schema::Request outgoing);
    [[nodiscard]] OnResponse callback_for(const Slot& slot) const;
    [[nodiscard]] Answer await_response(const Slot& answer);

    struct Shared {
        std::mutex mutex;
        std::condition_variable changed;
        bool is_stopped{};
    };
    const FrontEnd::Engine& engine_;
    // Shared with the callbacks, because a response may arrive after this object is destroyed.
    std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

}  // namespace drover::agent::secrets
