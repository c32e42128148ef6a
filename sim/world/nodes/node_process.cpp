#include "sim/world/nodes/node_process.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/fault_site.hpp"
#include "engine/base/match.hpp"
#include "engine/base/numbers.hpp"
#include "engine/consul_vault/fingerprint.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/types.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/world/external/simulated_storage.hpp"
#include "sim/world/invariants.hpp"
#include "sim/world/releases/releases.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::uint32_t gc_disk_percent = 80;   // the agent's default

}  // namespace

NodeProcess::NodeProcess(std::uint32_t number, std::shared_ptr<const schema::Node> node,
                         const Prng& root)
    : disk{number},
      tasks{number},
      driver{number},
      checks{number},
      directories{number},
      data{number},
      identities{number},
      volumes{root.stream("volumes", number)},
      link{number},
      setup{number},
      cleanups{number},
      requests{number},
      templates{number, root.stream("templates", number)},
      integrations{number},
      number_{number},
      node_{std::move(node)},
      id_{state::to_uuid(node_->id())},
      pool_{node_->node_pool()},
      prng_{root.stream("node", number)} {}

bool NodeProcess::is_current() const {
    return release_.empty() || level_of_release(release_) >= state::completions_level;
}

const std::string& NodeProcess::datacenter() const { return node_->datacenter(); }

const std::string& NodeProcess::name() const { return node_->name(); }

std::string NodeProcess::rack() const {
    for (const auto& pair : node_->meta()) {
        if (pair.key() == "rack") return pair.value();
    }
    return {};
}

namespace {

// A snapshot lacks the nodes' max_kill_timeout, but a stop that is known to be longer shows it.
Duration longest_imported_stop(const Scenario& scenario, Duration least) {
    constexpr Duration unknown_stop_time = std::chrono::hours{168};  // see TaskTimes::apply()
    for (const JobLoad& load : scenario.jobs) {
        if (!load.is_imported) continue;
        for (const schema::TaskGroup& group : load.spec->task_groups()) {
            for (const schema::Task& task : group.tasks()) {
                if (Duration{task.kill_timeout()} <= least) continue;
                const Duration stop{
                    parse_number<std::int64_t>(variable_of(task, "SIM_STOP_NS")).value_or(0)};
                if (stop < unknown_stop_time) least = std::max(least, stop);
            }
        }
    }
    return least;
}

}  // namespace

Result<NodeProcess::Engine> NodeProcess::make_engine(World& world) {
    client::Config config;
    config.node = node_;
    config.region = world.scenario.cluster.region;
    config.alloc_dir = "/var/lib/drover/alloc";
    config.csi_dir = is_current() ? "/var/lib/drover/csi" : "";
    plugin = {};  // each agent starts its own
    config.runs_checks = true;
    config.kill_timeout_max = longest_imported_stop(world.scenario, config.kill_timeout_max);
    config.crashes = crashes_;
    config.disk_percent_max = gc_disk_percent;
    config.ended_max = world.scenario.cluster.knobs.gc_max_allocs.value_or(config.ended_max);
    config.confirms_cleanups = config.runs_setup_steps = is_current();
    config.found_directories = directories.allocations();
    config.found_networks = networks.allocations();
    has_services_ = std::ranges::any_of(world.scenario.jobs,
                                        [](const JobLoad& job) { return job.service.has_value(); });
    std::vector<std::pair<std::string, std::string>> durable;
    for (const auto& [key, value] : disk.records()) durable.emplace_back(key, *value);
    const Instant now = world.now(world.endpoint_of_node(number_));
    if (release_.empty()) {
        return client::Client::restore(config, std::move(durable), now,
                                       prng_.stream("agent", agent_incarnation_))
            .map([](client::Client engine) { return Engine{std::move(engine)}; });
    }
    if (level_of_release(release_) < state::elapsed_run_limit_level) tasks.note_wall_run_limits();
    auto named = std::make_shared<schema::Node>(*node_);
    schema::set_attributes(*named, {{schema::release_attribute, release_}});
    config.node = std::move(named);
    const auto table = Releases::all().find(release_);
    if (!table) return tl::unexpected{table.error()};
    return ReleasedClient::create(**table, config, durable, now,
                                  prng_.stream("agent", agent_incarnation_).next())
        .map([](ReleasedClient engine) { return Engine{std::move(engine)}; });
}

void NodeProcess::start(World& world) {
    if (agent_runs()) return;
    lost_ = false;
    auto engine = make_engine(world);
    world.judge("recovery");
    if (!engine) {
        world.fail("recovery",
                   "node " + std::to_string(number_ + 1) + ": " + engine.error().message);
        return;
    }
    engine_.emplace(std::move(*engine));
    ++agent_incarnation_;
    agent_started_at_ = world.now();
    world.notify(&Observer::machine_changed, world.endpoint_of_node(number_));
    world.census.add_agents(release_, 1);
    wake_at_.reset();
    link.start(world, static_cast<std::uint32_t>(prng_.below(world.servers.size())));
    world.trace.event(world.now(), "node.started", number_ + 1, agent_incarnation_);
    if (is_current()) integrations.start(world);
    step(world, {});
    requests.resume_tasks(world);
}

void NodeProcess::kill_agent(World& world) {
    if (!agent_runs()) return;
    engine_.reset();
    world.census.add_agents(release_, -1);
    data.stop();
    disk.stop();
    setup.stop();
    cleanups.stop();
    requests.stop();
    is_paused_ = false;
    deferred_.clear();
    resumes_at_ = std::min(resumes_at_, world.now());
    world.hardware[world.endpoint_of_node(number_)].clock.wake(world.now());
    templates.stop();
    integrations.stop(world.now());
    waiting_.clear();
    ++agent_incarnation_;
    world.notify(&Observer::machine_changed, world.endpoint_of_node(number_));
    world.marks.add("node.agent.killed");
    world.trace.event(world.now(), "node.agent.killed", number_ + 1, agent_incarnation_);
    link.stop(world);
}

void NodeProcess::move(World& world) {
    auto node = std::make_shared<schema::Node>(*node_);
    node->set_http_addr("10.1." + std::to_string(++moves_) + "." + std::to_string(number_ + 1) +
                        ":4646");
    node_ = std::move(node);
    world.marks.add("node.moved");
    world.trace.event(world.now(), "node.moved", number_ + 1, moves_);
    if (!agent_runs()) return;
    world.requests.asker_moved(world, world.endpoint_of_node(number_));
    tell(world, client::NodeChanged{node_});
}

void NodeProcess::set_attributes(World& world,
                                 const std::map<std::string, std::string>& attributes) {
    auto node = std::make_shared<schema::Node>(*node_);
    consul_vault::set_attributes(*node, attributes);
    node_ = std::move(node);
    after(world, Duration{}, [](World& later, NodeProcess& same) {
        same.tell(later, client::NodeChanged{same.node_});
    });
}

void NodeProcess::lose(World& world) {
    if (lost_) return;
    kill_agent(world);
    lost_ = true;
    ++machine_incarnation_;
    tasks.reboot(world);
    driver.reboot();
    networks.clear();
    volumes.reboot();
    world.part<SimulatedStorage>().reboot(id());
    world.notify(&Observer::machine_changed, world.endpoint_of_node(number_));
    world.marks.add("node.lost");
    world.trace.event(world.now(), "node.lost", number_ + 1, machine_incarnation_);
}

std::vector<client::AllocationSummary> NodeProcess::allocations() const {
    const client::Client* const today = engine_->today();
    return today != nullptr ? today->allocations() : engine_->released()->allocations();
}

std::vector<client::AllocationSummary> NodeProcess::brief_allocations() const {
    const client::Client* const today = engine_->today();
    return today != nullptr ? today->brief_allocations() : allocations();
}

bool NodeProcess::has_task_ended(const Uuid& allocation, const std::string& task) const {
    if (const client::Client* const today = engine_->today())
        return today->has_task_ended(allocation, task);
    const auto all = allocations();
    const auto held = std::ranges::find(all, allocation, &client::AllocationSummary::id);
    if (held == all.end()) return true;
    const auto found = std::ranges::find(held->tasks, task, &client::TaskSummary::name);
    return found == held->tasks.end() || (found->state && found->state->state() == "dead");
}

void NodeProcess::after(World& world, Duration delay,
                        std::function<void(World&, NodeProcess&)> work) const {
    world.after(delay, [number = number_, agent = agent_incarnation_,
                        work = std::move(work)](World& later) {
        NodeProcess& node = later.nodes[number];
        if (node.agent_incarnation_ == agent) node.when_awake(later, work);
    });
}

void NodeProcess::tell_later(World& world, Duration delay, client::Input input) {
    world.after(delay, [number = number_, agent = agent_incarnation_,
                        input = std::move(input)](World& later) {
        NodeProcess& node = later.nodes[number];
        if (node.agent_incarnation_ == agent) node.tell(later, input);
    });
}

void NodeProcess::tell(World& world, client::Input input) {
    if (!agent_runs()) return;
    if (is_paused_)
        return when_awake(world, [input](World& later, auto& node) { node.tell(later, input); });
    world.coverage.client_inputs.set(input.index());
    setup.note_task_input(world, input);
    waiting_.push_back(std::move(input));
    if (!engine_.in_step()) step(world, std::exchange(waiting_, {}));
}

void NodeProcess::step(World& world, std::vector<client::Input> inputs) {
    const Endpoint self = world.endpoint_of_node(number_);
    world.notify(&Observer::agent_step_begins, *this, inputs);
    Duration takes = world.scenario.world.step + world.part<Perturbations>().step_delay(prng_);
    takes += world.hardware[self].cpu.draw(world.now(), prng_);
    if (takes == Duration{}) {
        return finish_step(world,
                           engine_.step(world.now(self), world.wall(self), std::move(inputs)));
    }
    engine_.begin_step(world.background, world.now(self), world.wall(self), std::move(inputs));
    world.after(takes, [number = number_, agent = agent_incarnation_](World& later) {
        NodeProcess& node = later.nodes[number];
        if (node.agent_incarnation_ == agent) node.finish_step(later, node.engine_.end_step());
    });
}

void NodeProcess::finish_step(World& world, std::vector<client::Effect> effects) {
    if (const auto* const today = engine_->today()) judge_node_invariants(world, number_, *today);
    world.notify(&Observer::agent_stepped, *this, effects);
    for (auto& effect : effects) {
        carry_out(world, effect);
        if (std::holds_alternative<client::WriteState>(effect) ||
            std::holds_alternative<client::SendRequest>(effect) ||
            std::holds_alternative<client::StartTask>(effect))
            disk.pass_crash_point(world);
        if (!agent_runs()) return;  // it has crashed on this one
    }
    integrations.look_for_ends(world);
    if (waiting_.empty()) return wake_later(world);
    step(world, std::exchange(waiting_, {}));
}

void NodeProcess::wake_later(World& world) {
    const auto deadline =
        world.true_time(world.endpoint_of_node(number_), engine_->next_deadline());
    if (!deadline || (wake_at_ && *wake_at_ <= *deadline && *wake_at_ > world.now())) return;
    const Instant when = std::max(*deadline, world.now());
    wake_at_ = when;
    world.at(when, [number = number_, agent = agent_incarnation_, when](World& later) {
        NodeProcess& node = later.nodes[number];
        if (node.agent_incarnation_ != agent || node.wake_at_ != when) return;
        node.wake_at_.reset();
        node.tell(later, client::TimePassed{});
    });
}

void NodeProcess::carry_out(World& world, client::Effect& effect) {
    world.coverage.client_effects.set(effect.index());
    std::visit(
        Match{
            [&](client::SendRequest& one) { send_request(world, one); },
            [&](client::WriteState& one) { disk.write(world, one); },
            [&](client::PrepareGround& one) { directories.build(world, one); },
            [&](client::EndNetwork& one) { cleanups.end_network(world, one.allocation); },
            [&](client::DestroyGround& one) { cleanups.destroy_directory(world, one.allocation); },
            [&](client::FetchData& one) { data.fetch(world, one); },
            [&](client::AbandonData& one) { data.abandon(one.allocation); },
            [&](client::StartTask& one) {
                setup.finish(world, one);
                volumes.check_start(world, *this, one);
                integrations.check_proxy_start(world, one);
                world.notify(&Observer::start_requested, *this, one);
                if (!crashes_on(world, one)) driver.start(world, one);
            },
            [&](client::RunSetupStep& one) { setup.run_step(world, one); },
            [&](client::CancelSetup& one) { setup.cancel(world, one.key); },
            [&](client::FetchIdentity& one) { identities.fetch(world, one); },
            [&](client::RunVolumePlugin& one) { volumes.run_plugin(world, *this, one); },
            [&](client::CallCsiPlugin& one) {
                world.part<SimulatedStorage>().call(world, *this, one);
            },
            [&](client::SupervisePlugin& one) { plugin.supervise(world, *this, one); },
            [&](client::RecoverTask& one) { driver.recover(world, one); },
            [&](client::StopTask& one) { driver.stop(world, one); },
            [&](client::DestroyTask& one) { cleanups.destroy_task(world, one.key); },
            [&](client::RunProbe& one) { checks.run_probe(world, one); },
            [&](client::AnnounceServices& one) { integrations.step(world, one); },
            [&](client::SignalTasks& one) { driver.signal(world, one); },
            [&](client::RunScripts& one) { driver.run_scripts(world, one); },
            [&](client::Answer& one) { requests.answer(world, one.ask, one.refusal.has_value()); },
            [&](client::Report& one) {
                world.trace.remark(world.now(), "node.report", number_ + 1, one.text);
            }},
        effect);
}

void NodeProcess::send_request(World& world, const client::SendRequest& effect) {
    const bool has_owner = effect.request->register_node().has_owner();
    auto known = known_with(*effect.request);
    // A restore may revive an allocation, and this report then registers its services again.
    if (known) confirmed_.not_ended.insert(known->not_ended.begin(), known->not_ended.end());
    // A restarted agent says nothing of an allocation that has ended until that end is on disk.
    if (known && !disk.has_open_write()) settled_incarnation_ = agent_incarnation();
    if (settled_incarnation_ != agent_incarnation()) known.reset();
    // The next request has the rest of a batch that was cut.
    static const std::int64_t batch_max = client::Config{}.report_batch_max;
    if (ArmedSites::contain(FaultSite::report_cut) ||
        effect.request->update_allocations().allocations_size() >= batch_max)
        known.reset();
    link.ask(
        world, effect.request,
        [number = number_, ticket = effect.ticket, known, has_owner](World& later,
                                                                     const Answer& answer) {
            NodeProcess& node = later.nodes[number];
            if (answer.response) {
                const auto code = static_cast<Errc>(answer.response->failure().code());
                if (has_owner && code == Errc::conflict) later.marks.add("node.unknown_cluster");
                if (known && !answer.response->has_failure()) {
                    node.confirmed_ = *known;
                    node.confirmed_.index = answer.response->index();
                }
                node.tell(later, client::ResponseReceived{ticket, answer.response});
                return;
            }
            node.tell(later, client::RequestFailed{
                                 ticket, answer.never_sent ? "connection refused" : "no answer"});
        });
}

bool NodeProcess::reports_services() const {
    return release_.empty() || level_of_release(release_) >= state::catalog_level;
}

std::optional<NodeProcess::Confirmed> NodeProcess::known_with(
    const schema::Request& request) const {
    if (!has_services_ || !request.has_update_allocations() || !reports_services())
        return std::nullopt;
    Confirmed known;
    for (const client::AllocationSummary& one : brief_allocations()) {
        if (one.client_status == "pending" || one.client_status == "running") {
            known.not_ended.insert(one.id);
        }
        if (std::ranges::any_of(one.tasks, &client::TaskSummary::process_expected)) {
            known.with_process.insert(one.id);
        }
    }
    return known;
}

std::string NodeProcess::overdue_work(const World& world, const state::StateView& view) const {
    if (!agent_runs() || !is_current()) return {};
    const auto name = [this] { return "node " + std::to_string(number_ + 1); };
    if (!requests.are_answered()) return name() + " has not answered an operator's request";
    if (!setup.may_need_templates() && templates.lookup_count() > 0)
        return name() + " watches a variable that no template needs";
    for (const auto& [key, task] : tasks.all()) {
        if (!task.running || !task.definition) continue;
        if (templates.owes_action(key))
            return name() + " has not applied the change_mode of a changed template";
        if (task.definition->has_vault() || renders_once(*task.definition)) continue;
        if (auto difference = templates.difference(key, view); !difference.empty())
            return difference;
    }
    if (auto expired = identities.overdue_work(world); !expired.empty()) return expired;
    if (auto difference = volumes.difference(*this, view); !difference.empty()) return difference;
    if (auto left = world.part<SimulatedStorage>().leftovers(*this, view); !left.empty())
        return left;
    if (!plugin.is_healthy()) return "the driver plugin of " + name() + " is not restarted";
    return integrations.overdue_work(world);
}

}  // namespace drover::sim
