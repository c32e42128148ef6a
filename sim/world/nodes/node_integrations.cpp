#include "sim/world/nodes/node_integrations.hpp"

#include <algorithm>

#include "engine/base/match.hpp"
#include "engine/schema/request.pb.h"
#include "sim/world/invariants.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

consul_vault::Settings settings_for(const Scenario& scenario) {
    consul_vault::Settings settings;
    for (const JobLoad& job : scenario.jobs) {
        if (job.vault) settings.vault["default"] = {.auth_path = "jwt-nomad"};
        if (job.service && job.service->is_in_consul) settings.consul["default"] = {};
    }
    return settings;
}

Result<void> write_outcome(const World& world, std::uint32_t node) {
    if (!world.nodes[node].disk.is_full(world.now())) return {};
    return fail(Errc::internal, "no space left on device");
}

}  // namespace

void NodeIntegrations::start(World& world) {
    consul_vault::Settings settings = settings_for(world.scenario);
    if (settings.consul.empty() && settings.vault.empty()) return;
    consul_vault::SavedRecords saved;
    for (const auto& [key, record] : records_) saved[key.first].push_back(record);
    consul_vault::Effects effects;
    agent_.started_at = world.now();
    const Endpoint self = world.endpoint_of_node(node_);
    agent_.engine.emplace(std::move(settings))
        .start(world.now(self), world.wall(self), saved, effects);
    agent_.disturbed_at = world.now();
    finish_step(world, effects);
    consul_vault::AllocationsRestored restored;
    for (const auto& one : world.nodes[node_].allocations())
        restored.allocations.insert(one.id.text());
    step(world, restored);
    audit(world);
}

void NodeIntegrations::stop(Instant now) {
    if (!agent_.unsaved.empty()) lost_records_at_ = now;
    agent_ = {};
}

bool NodeIntegrations::log_in(World& world, const client::StartTask& start) {
    if (!is_running()) return false;
    const auto needs = consul_vault::token_needs_of(start, agent_.engine->settings());
    if (needs.is_empty()) return false;
    const consul_vault::RequestId id = ++agent_.last_request;
    agent_.logins.emplace(id, start.key);
    step(world, consul_vault::LogIn{id, consul_vault::name_of_task(start.key), needs});
    return true;
}

void NodeIntegrations::cancel_login(World& world, const client::TaskKey& key) {
    const auto login =
        std::ranges::find_if(agent_.logins, [&](const auto& one) { return one.second == key; });
    if (login == agent_.logins.end()) return;
    const consul_vault::RequestId id = login->first;
    agent_.logins.erase(login);
    step(world, consul_vault::CancelLogin{id});
}

void NodeIntegrations::follow(World& world, const client::TaskKey& key, const schema::Task& task) {
    if (!is_running()) return;
    agent_.followed.emplace(key, world.now());
    step(world, consul_vault::ProcessStarted{key, consul_vault::vault_block_of(task)});
    step(world, consul_vault::ProcessFollowed{key});
}

void NodeIntegrations::forget(World& world, const client::TaskKey& key) {
    agent_.followed.erase(key);
    agent_.unapplied_changes.erase(key);
    cancel_login(world, key);
    step(world, consul_vault::ProcessEnded{key});
}

void NodeIntegrations::fetch_secret(World& world, const client::TaskKey& key, bool is_first,
                                    OnSecret then) {
    const consul_vault::RequestId id = ++agent_.last_request;
    agent_.secret_fetches.emplace(id, std::move(then));
    step_later(world, consul_vault::FetchSecret{id,
                                                consul_vault::name_of_task(key),
                                                {.path = std::string{credentials_path}},
                                                is_first});
}

void NodeIntegrations::read_check(World& world, const client::RunProbe& probe) {
    const consul_vault::RequestId id = ++agent_.last_request;
    agent_.check_reads.emplace(id, probe.key);
    step(world, consul_vault::ReadCheck{id, probe.target});
}

void NodeIntegrations::look_for_ends(World& world) {
    std::erase_if(agent_.end_watches, [&](const auto& watch) {
        const auto& [allocation, task] = watch.second;
        if (!world.nodes[node_].has_task_ended(Uuid::from_text(allocation).value_or(Uuid{}), task))
            return false;
        step_later(world, consul_vault::TaskEnded{watch.first});
        return true;
    });
}

void NodeIntegrations::step(World& world, const consul_vault::Input& input) {
    if (!is_running()) return;
    world.coverage.integration_inputs.set(input.index());
    consul_vault::Effects effects;
    const Endpoint self = world.endpoint_of_node(node_);
    agent_.engine->step(world.now(self), world.wall(self), input, effects);
    judge_node_invariants(world, node_, *agent_.engine);
    finish_step(world, effects);
}

void NodeIntegrations::step_later(World& world, consul_vault::Input input) const {
    world.nodes[node_].after(world, Duration{},
                             [input = std::move(input)](World& later, NodeProcess& node) {
                                 node.integrations.step(later, input);
                             });
}

// No effect steps an engine before this function returns.
void NodeIntegrations::finish_step(World& world, const consul_vault::Effects& effects) {
    for (const consul_vault::Effect& effect : effects) carry_out(world, effect);
    const std::optional<Instant> deadline =
        world.true_time(world.endpoint_of_node(node_), agent_.engine->next_deadline());
    if (!deadline || (agent_.wake_at && *agent_.wake_at <= *deadline)) return;
    agent_.wake_at = deadline;
    world.nodes[node_].after(world, *deadline - world.now(),
                             [deadline](World& later, NodeProcess& node) {
                                 NodeIntegrations& self = node.integrations;
                                 if (self.agent_.wake_at != deadline) return;
                                 self.agent_.wake_at.reset();
                                 self.step(later, consul_vault::TimePassed{});
                             });
}

void NodeIntegrations::carry_out(World& world, const consul_vault::Effect& effect) {
    world.coverage.integration_effects.set(effect.index());
    NodeProcess& node = world.nodes[node_];
    const Match handle{[&](const consul_vault::Send& one) { send(world, one); },
                       [&](const consul_vault::SignIdentity& one) { sign(world, one); },
                       [&](const consul_vault::WriteToken& one) { write_token(world, one); },
                       [&](const consul_vault::BootstrapProxy& one) { bootstrap(world, one); },
                       [&](const consul_vault::WatchTaskEnd& one) {
                           agent_.end_watches.emplace(one.id, one.task);
                           look_for_ends(world);
                       },
                       [&](const consul_vault::Cancel& one) { agent_.end_watches.erase(one.id); },
                       [&](const consul_vault::SaveRecord& one) { save(world, one); },
                       [&](const consul_vault::RemoveRecord& one) {
                           records_.erase({one.kind, one.key});
                           agent_.unsaved.erase({one.kind, one.key});
                       },
                       [&](const consul_vault::LoginDelayed& one) {
                           node.tell_later(
                               world, {}, client::TaskProgress{agent_.logins.at(one.id), one.text});
                       },
                       [&](const consul_vault::LoginEnded& one) { end_login(world, one); },
                       [&](const consul_vault::SecretFetched& one) {
                           node.after(world, {},
                                      [one, then = agent_.secret_fetches.extract(one.id).mapped()](
                                          World& later, NodeProcess&) { then(later, one.secret); });
                       },
                       [&](const consul_vault::CheckRead& one) {
                           const client::ProbeKey key = agent_.check_reads.extract(one.id).mapped();
                           node.tell_later(world, {}, client::ProbeEnded{key, one.result});
                       },
                       [&](const consul_vault::AttributesChanged& one) {
                           node.set_attributes(world, one.attributes);
                       },
                       [&](const client::TaskFilesChanged& one) {
                           check_token_change(world, one);
                           node.tell_later(world, {}, one);
                       },
                       [&](const Report& one) {
                           world.trace.remark(world.now(), "node.report", node_ + 1, one.text);
                       }};
    std::visit(handle, effect);
}

// The request goes on if the agent dies. Only its response is lost.
void NodeIntegrations::send(World& world, const consul_vault::Send& effect) const {
    const Product product = effect.cluster.product;
    const auto deliver = [node = node_, agent = world.nodes[node_].agent_incarnation(), product,
                          id = effect.id](World& later, const consul_vault::Answer& answer) {
        if (later.nodes[node].agent_incarnation() != agent) return;
        if (product == Product::vault) later.external.vault.note_delivery(later.now(), answer);
        if (product == Product::consul) later.external.consul.note_delivery(later.now(), answer);
        later.nodes[node].integrations.step(later, consul_vault::Answered{id, answer});
    };
    world.external.send(world, node_, product, effect.call, deliver);
}

void NodeIntegrations::sign(World& world, const consul_vault::SignIdentity& effect) {
    agent_.signings.emplace(effect.id, world.now());
    world.judge("leases");  // each login begins with this
    const auto deliver = [node = node_, effect](World& later, const Answer& answer) {
        NodeIntegrations& self = later.nodes[node].integrations;
        const bool is_signed = answer.response && !answer.response->has_failure();
        self.note_delays(later);
        self.agent_.signings.erase(effect.id);
        if (!is_signed) self.agent_.disturbed_at = later.now();
        Result<std::string> jwt = fail(Errc::timed_out, "no server answers");
        if (is_signed) jwt = schema::print_json(effect.workload);
        self.step_later(later, consul_vault::IdentitySigned{effect.id, jwt});
    };
    world.nodes[node_].link.ask(world, signing_request(), deliver);
}

void NodeIntegrations::save(World& world, const consul_vault::SaveRecord& effect) {
    const RecordKey key{effect.kind, effect.key};
    const Result<void> outcome = write_outcome(world, node_);
    if (outcome) {
        records_[key] = effect.record;
        agent_.unsaved.erase(key);
    } else {
        agent_.unsaved.insert(key);
    }
    step_later(world, consul_vault::RecordSaved{effect.id, outcome});
}

void NodeIntegrations::write_token(World& world, const consul_vault::WriteToken& effect) {
    const Result<void> outcome = write_outcome(world, node_);
    if (outcome) {
        token_files_[effect.task] = effect.token.secret;
        world.marks.add("vault.token.replaced");
        for (const auto& [key, followed_at] : agent_.followed) {
            if (consul_vault::name_of_task(key) == effect.task)
                agent_.unapplied_changes.insert(key);
        }
    }
    step_later(world, consul_vault::TokenWritten{effect.id, outcome});
}

void NodeIntegrations::end_login(World& world, const consul_vault::LoginEnded& effect) {
    const auto login = agent_.logins.extract(effect.id);
    if (login.empty()) return;  // it was cancelled
    const consul_vault::TaskName task = consul_vault::name_of_task(login.mapped());
    if (const auto token = agent_.engine->token_of(task, Product::vault))
        token_files_[task] = token->secret;
    std::optional<templates::SetupFailure> failure;
    if (!effect.error.empty()) failure = {effect.error, effect.is_recoverable};
    world.nodes[node_].after(
        world, Duration{}, [key = login.mapped(), failure](World& later, NodeProcess& node) {
            node.setup.end_waiting_step(later, key, client::SetupStep::tokens, failure);
        });
}

}  // namespace drover::sim
