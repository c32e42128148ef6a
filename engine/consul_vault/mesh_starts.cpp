// Ends the LogIn of a task of the mesh. Its service is registered first, then it gets the service's
// token, and then a proxy gets its bootstrap file. An outage is waited out, and a lasting refusal
// fails the start. See task_starts.hpp.
#include <utility>

#include "engine/consul_vault/consul_registration.hpp"
#include "engine/consul_vault/parts.hpp"

namespace drover::consul_vault {
namespace {

// A new token or registration may not have reached every Consul server yet.
constexpr Duration refusal_time_max = std::chrono::seconds{30};
constexpr Duration mesh_pause_max = std::chrono::seconds{4};
constexpr unsigned silent_attempts = 2;

}  // namespace

void TaskStarts::join_mesh(Turn& turn, RequestId id, const TaskName& task) {
    for (const auto& [place, services] : turn.parts.services) {
        const auto service = services.mesh_service_of(task);
        if (!service) continue;
        if (!service->registered) return retry_mesh(turn, id, service->registered.error());
        return turn.parts.tokens.obtain_for_consul(
            turn, task,
            {place.first, place.second, truth_in(service->workload, "Declared"), service->workload},
            [id, name = service->id](Turn& later, const Result<Token>& token) {
                later.parts.starts.bootstrap(later, id, name, token);
            });
    }
    retry_mesh(turn, id, {Errc::timed_out, "its service is not registered yet"});
}

void TaskStarts::bootstrap(Turn& turn, RequestId id, const std::string& service,
                           const Result<Token>& token) {
    if (!starts_.contains(id)) return;
    if (!token) return retry_mesh(turn, id, token.error());
    const Start& start = starts_.at(id);
    const MeshUse& use = *start.open.mesh;
    if (use.role == "native") return finish(turn, {id});
    const EffectId effect =
        turn.agenda.add_effect(OnWritten{[id](Turn& later, const Result<void>& done) {
            done ? later.parts.starts.finish(later, {id})
                 : later.parts.starts.retry_mesh(later, id, done.error());
        }});
    turn.effects.emplace_back(BootstrapProxy{
        effect, start.task, use, use.role == "proxy" ? service + sidecar_suffix : service, *token});
}

void TaskStarts::retry_mesh(Turn& turn, RequestId id, const Error& error) {
    if (!starts_.contains(id)) return;
    Start& start = starts_.at(id);
    const Instant since = start.refused_since.value_or(turn.now);
    const bool is_outage = error.code == Errc::timed_out;
    start.refused_since = is_outage ? std::nullopt : std::optional{since};
    if (error.code == Errc::unsupported || (!is_outage && turn.now - since >= refusal_time_max))
        return finish(turn, {id, "Connect: " + error.message, error.code != Errc::unsupported});
    if (++start.failures > silent_attempts &&
        std::exchange(start.shown_error, error.message) != error.message)
        turn.effects.emplace_back(LoginDelayed{id, "Waiting for Consul Connect: " + error.message});
    turn.after(pause_after(start.failures, mesh_pause_max),
               [id](Turn& later) { later.parts.starts.attempt(later, id); });
}

}  // namespace drover::consul_vault
