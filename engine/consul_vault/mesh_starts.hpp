// Ends the LogIn of a task of the mesh. Its service is registered first, then it gets the service's
// token, and then a proxy gets its bootstrap file. An outage is waited out, and a lasting refusal
// fails the start.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "engine/consul_vault/agenda.hpp"

namespace drover::consul_vault {

class MeshStarts {
public:
    void begin(Turn& turn, RequestId id, const TaskName& task, const MeshUse& use);
    void take(Turn& turn, const CancelLogin& input);

private:
    struct Start {
        TaskName task;
        MeshUse use;
        unsigned attempts{};
        std::string shown_error{};
        std::optional<Instant> refused_since{};
    };
    void attempt(Turn& turn, RequestId id);
    void bootstrap(Turn& turn, RequestId id, const std::string& service,
                   const Result<Token>& token);
    void retry(Turn& turn, RequestId id, const Error& error);
    void finish(Turn& turn, LoginEnded end);

    std::map<RequestId, Start> starts_;
};

}  // namespace drover::consul_vault
