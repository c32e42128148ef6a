#include "engine/consul_vault/integrations.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/match.hpp"
#include "engine/client/service_instance.hpp"

namespace drover::consul_vault {

void Integrations::start(Instant now, WallTime wall, SavedRecords records, Effects& effects) {
    Turn turn{now, wall, settings_, agenda_, parts_, effects};
    parts_.fingerprinter.begin(turn, records[RecordKind::attributes]);
    for (const Json& one : records[RecordKind::retired_token])
        parts_.revocations.restore(turn, one);
    for (const Json& one : records[RecordKind::task]) parts_.tokens.restore(one);
    for (const Json& one : records[RecordKind::lease]) parts_.secrets.restore(one);
    for (const Json& one : records[RecordKind::service]) {
        const auto token = Token::of(member(one, "Token"));
        if (!token) continue;
        // In a record, an empty namespace means Consul's default namespace, not the one in the
        // agent's configuration.
        const std::string space = token->space.empty() ? "default" : token->space;
        if (auto* const found = services_in(token->cluster, space)) found->restore(turn, one);
    }
}

void Integrations::step(Instant now, WallTime wall, const Input& input, Effects& effects) {
    Turn turn{now, wall, settings_, agenda_, parts_, effects};
    const Match take{
        [&](const AllocationsRestored& one) {
            parts_.tokens.begin(turn);
            withdraw_all_but(turn, one.allocations);
        },
        [&](const Leave&) {
            parts_.tokens.release_all(turn);
            withdraw_all_but(turn, {});
        },
        [&](const LogIn& one) { parts_.starts.take(turn, one); },
        [&](const CancelLogin& one) { parts_.starts.take(turn, one); },
        [&](const ProcessStarted& one) { parts_.tokens.take(turn, one); },
        [&](const ProcessFollowed& one) { parts_.tokens.take(turn, one); },
        [&](const ProcessEnded& one) { parts_.tokens.take(turn, one); },
        [&](const FetchSecret& one) { parts_.secrets.take(turn, one); },
        [&](const client::AnnounceServices& one) { announce(turn, one); },
        [&](const ReadCheck& one) { read_check(turn, one); },
        [&](const ScriptCheckEnded& one) {
            if (auto* const services = services_of(*one.target)) services->take(turn, one);
        },
        [&](const Answered& one) { agenda_.complete<OnAnswer>(turn, one.id, one.answer); },
        [&](const IdentitySigned& one) { agenda_.complete<OnSigned>(turn, one.id, one.jwt); },
        [&](const TokenWritten& one) { agenda_.complete<OnWritten>(turn, one.id, one.outcome); },
        [&](const RecordSaved& one) { agenda_.complete<OnWritten>(turn, one.id, one.outcome); },
        [&](const ProxyBootstrapped& one) {
            agenda_.complete<OnWritten>(turn, one.id, one.outcome);
        },
        [&](const TaskEnded& one) { agenda_.complete<Then>(turn, one.id); },
        [](const TimePassed&) {}};
    std::visit(take, input);
    agenda_.run_timers(turn);
}

bool Integrations::has_left() const {
    return parts_.revocations.is_idle() &&
           std::ranges::all_of(parts_.services,
                               [](const auto& one) { return one.second.is_empty(); });
}

ConsulServices* Integrations::services_in(const std::string& cluster, std::string space) {
    const auto found = settings_.consul.find(cluster);
    if (found == settings_.consul.end()) return nullptr;
    if (space.empty()) space = found->second.space;
    // Consul's community edition rejects every request that names a namespace.
    if (space == "default") space.clear();
    const ConsulServices::Place place{cluster, std::move(space)};
    return &parts_.services.try_emplace(place, place).first->second;
}

ConsulServices* Integrations::services_of(const client::CheckTarget& target) {
    for (auto& [place, one] : parts_.services) {
        if (place.first == target.consul_cluster && one.wants(target.instance_id)) return &one;
    }
    return nullptr;
}

void Integrations::announce(Turn& turn, const client::AnnounceServices& all) {
    std::vector<const ConsulServices*> homes;  // of each instance
    homes.reserve(all.instances.size());
    for (const client::ServiceInstancePtr& one : all.instances)
        homes.push_back(services_in(one->service.cluster(), one->service.namespace_()));
    for (auto& [place, services] : parts_.services) {
        std::vector<client::ServiceInstancePtr> here;
        for (std::size_t i = 0; i < homes.size(); ++i) {
            if (homes[i] == &services) here.push_back(all.instances[i]);
        }
        services.announce(turn, all.allocation, here);
    }
}

void Integrations::read_check(Turn& turn, const ReadCheck& input) {
    if (auto* const services = services_of(*input.target)) return services->take(turn, input);
    turn.effects.emplace_back(CheckRead{
        input.id,
        {client::ProbeResult::Outcome::refused, 0, "the service is not registered in Consul"}});
}

void Integrations::withdraw_all_but(Turn& turn, const std::set<std::string>& allocations) {
    for (auto& [place, services] : parts_.services) services.withdraw_all_but(turn, allocations);
}

}  // namespace drover::consul_vault
