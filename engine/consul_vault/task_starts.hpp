// Obtains the tokens that a task needs before it starts, one after the other. Each login is retried
// until it succeeds, is rejected, or the start is cancelled.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "engine/consul_vault/agenda.hpp"

namespace drover::consul_vault {

class TaskStarts {
public:
    void take(Turn& turn, const LogIn& input);
    void take(Turn& turn, const CancelLogin& input);

private:
    struct Start {
        TaskName task;
        TokenNeeds open;  // the Consul token comes first
        unsigned failures{};
        // These two describe the wait for the mesh, which comes last.
        std::string shown_error{};
        std::optional<Instant> refused_since{};
    };

    void attempt(Turn& turn, RequestId id);
    void on_token(Turn& turn, RequestId id, const Result<Token>& token);
    void finish(Turn& turn, LoginEnded end);

    // ---- mesh_starts.cpp
    void join_mesh(Turn& turn, RequestId id, const TaskName& task);
    void bootstrap(Turn& turn, RequestId id, const std::string& service,
                   const Result<Token>& token);
    void retry_mesh(Turn& turn, RequestId id, const Error& error);

    std::map<RequestId, Start> starts_;
};

}  // namespace drover::consul_vault
