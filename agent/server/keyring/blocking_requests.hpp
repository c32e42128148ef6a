// Synchronous requests to the server's engine, for threads that may block.
#pragma once

#include <memory>
#include <vector>

#include "agent/rpc/pending_response.hpp"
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

    // Sleeps for `time`, or until stop().
    void sleep(Duration time) { (void)PendingResponse{}.wait(time, stopped_.get_token()); }
    [[nodiscard]] bool is_stopped() const { return stopped_.stop_requested(); }
    // Ends all current waits, and makes later ones return immediately.
    void stop() { stopped_.request_stop(); }

private:
    [[nodiscard]] Answer await(schema::Request outgoing);
    [[nodiscard]] Answer await_response(PendingResponse& pending);

    const FrontEnd::Engine& engine_;
    std::stop_source stopped_;
};

}  // namespace drover::agent::secrets
