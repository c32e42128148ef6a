#include "sim/cluster/nodes/node_process.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/match.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/types.hpp"
#include "sim/cluster/external/simulated_storage.hpp"
#include "sim/cluster/world.hpp"
#include "sim/releases/releases.hpp"

namespace drover::sim {
namespace {

constexpr Duration directory_time = std::chrono::milliseconds{1};
constexpr std::uint32_t gc_disk_percent = 80;   // the agent's default
constexpr std::uint32_t completions_level = 4;  // of the first release that has them
constexpr std::uint32_t elapsed_run_limit_level = 5;

}  // namespace

NodeProcess::NodeProcess(std::uint32_t number, std::shared_ptr<const schema::Node> node,
                         const Prng& root)
    : number_{number},
      node_{std::move(node)},
      id_{state::to_uuid(node_->id())},
      pool_{node_->node_pool()},
      prng_{root.stream("node", number)},
      link_{number},
      templates_{number, root.stream("templates", number)},
      integrations_{number},
      volumes_{root.stream("volumes", number)} {}

bool NodeProcess::is_current() const {
    return release_.empty() || level_of_release(release_) >= completions_level;
}

const std::string& NodeProcess::datacenter() const { return node_->datacenter(); }

const std::string& NodeProcess::name() const { return node_->name(); }

std::string NodeProcess::rack() const {
    for (const auto& pair : node_->meta()) {
        if (pair.key() == "rack") return pair.value();
    }
    return {};
}

Result<NodeProcess::Engine> NodeProcess::make_engine(World& world) {
    client::Config config;
    config.node = node_;
    config.region = world.scenario.cluster.region;
    config.alloc_dir = "/var/lib/drover/alloc";
    config.csi_dir = is_current() ? "/var/lib/drover/csi" : "";
    plugin_ = {};  // each agent starts its own
    config.runs_checks = true;
    config.crashes = crashes_;
    config.disk_percent_max = gc_disk_percent;
    config.confirms_cleanups = config.runs_setup_steps = is_current();
    config.found_directories.assign(directories_.begin(), directories_.end());
    config.found_networks = networks_.allocations();
    has_services_ = std::ranges::any_of(world.scenario.jobs,
                                        [](const JobLoad& job) { return job.service.has_value(); });
    std::vector<std::pair<std::string, std::string>> durable;
    for (const auto& [key, value] : durable_) durable.emplace_back(key, *value);
    const Instant now = world.now(world.endpoint_of_node(number_));
    if (release_.empty()) {
        return client::Client::restore(config, std::move(durable), now,
                                       prng_.stream("agent", agent_incarnation_))
            .map([](client::Client engine) { return Engine{std::move(engine)}; });
    }
    if (level_of_release(release_) < elapsed_run_limit_level) had_wall_run_limits_ = true;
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
    link_.start(world, static_cast<std::uint32_t>(prng_.below(world.servers.size())));
    world.trace.event(world.now(), "node.started", number_ + 1, agent_incarnation_);
    if (is_current()) integrations_.start(world);
    step(world, {});
    resume_tasks(world);
}

void NodeProcess::kill_agent(World& world) {
    if (!agent_runs()) return;
    engine_.reset();
    world.census.add_agents(release_, -1);
    data_.fetching.clear();
    in_progress_ = {};
    resumes_at_ = std::min(resumes_at_, world.now());
    world.hardware[world.endpoint_of_node(number_)].clock.wake(world.now());
    templates_.stop();
    integrations_.stop(world.now());
    waiting_.clear();
    ++agent_incarnation_;
    world.notify(&Observer::machine_changed, world.endpoint_of_node(number_));
    world.marks.add("node.agent.killed");
    world.trace.event(world.now(), "node.agent.killed", number_ + 1, agent_incarnation_);
    link_.stop(world);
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
    schema::set_attributes(*node, attributes);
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
    for (const auto& [key, task] : tasks_) {
        if (task.running) world.census.add_tasks(task.job, -1);
    }
    tasks_.clear();
    launching_.clear();
    networks_.clear();
    volumes_.reboot();
    world.part<SimulatedStorage>().reboot(id());
    running_ = 0;
    world.notify(&Observer::machine_changed, world.endpoint_of_node(number_));
    world.marks.add("node.lost");
    world.trace.event(world.now(), "node.lost", number_ + 1, machine_incarnation_);
}

std::vector<client::AllocationSummary> NodeProcess::allocations() const {
    const client::Client* const today = engine_->today();
    return today != nullptr ? today->allocations() : engine_->released()->allocations();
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

std::vector<NodeProcess::RunningTask> NodeProcess::running_tasks() const {
    std::vector<RunningTask> list;
    for (const auto& [key, task] : tasks_) {
        if (task.running) list.push_back({key, task.job, task.number});
    }
    return list;
}

std::optional<client::TaskKey> NodeProcess::other_attempt_at(const client::TaskKey& key) const {
    const auto first = tasks_.lower_bound({key.allocation, key.task, 0});
    for (auto next = first; next != tasks_.end(); ++next) {
        const client::TaskKey& other = next->first;
        if (other.allocation != key.allocation || other.task != key.task) break;
        if (next->second.running && other != key) return other;
    }
    return std::nullopt;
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
    if (in_progress_.is_paused)
        return when_awake(world, [input](World& later, auto& node) { node.tell(later, input); });
    world.coverage.client_inputs.set(input.index());
    note_task_input(world, input);
    waiting_.push_back(std::move(input));
    if (!engine_.in_step()) step(world, std::exchange(waiting_, {}));
}

void NodeProcess::step(World& world, std::vector<client::Input> inputs) {
    const Endpoint self = world.endpoint_of_node(number_);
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
    for (auto& effect : effects) {
        carry_out(world, effect);
        if (std::holds_alternative<client::WriteState>(effect) ||
            std::holds_alternative<client::SendRequest>(effect) ||
            std::holds_alternative<client::StartTask>(effect))
            pass_crash_point(world);
        if (!agent_runs()) return;  // it has crashed on this one
    }
    integrations_.look_for_ends(world);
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
        Match{[&](client::SendRequest& one) { send_request(world, one); },
              [&](client::WriteState& one) { write_state(world, one); },
              [&](client::PrepareGround& one) { prepare_ground(world, one); },
              [&](client::EndNetwork& one) { end_network(world, one.allocation); },
              [&](client::DestroyGround& one) { destroy_directory(world, one.allocation); },
              [&](client::FetchData& one) { fetch_data(world, one); },
              [&](client::AbandonData& one) { data_.fetching.erase(one.allocation); },
              [&](client::StartTask& one) {
                  finish_setup(world, one);
                  volumes_.check_start(world, *this, one);
                  world.notify(&Observer::start_requested, *this, one);
                  if (!crashes_on(world, one)) start_task(world, one);
              },
              [&](client::RunSetupStep& one) { run_setup_step(world, one); },
              [&](client::CancelSetup& one) {
                  world.marks.add("task.setup_cancelled");
                  in_progress_.setups.erase(one.key);
                  templates_.forget(world, one.key);
                  integrations_.forget(world, one.key);
              },
              [&](client::FetchIdentity& one) { fetch_identity(world, one); },
              [&](client::RunVolumePlugin& one) { volumes_.run_plugin(world, *this, one); },
              [&](client::CallCsiPlugin& one) {
                  world.part<SimulatedStorage>().call(world, *this, one);
              },
              [&](client::SupervisePlugin& one) { plugin_.supervise(world, *this, one); },
              [&](client::RecoverTask& one) { recover_task(world, one); },
              [&](client::StopTask& one) { stop_task(world, one); },
              [&](client::DestroyTask& one) { destroy_task(world, one.key); },
              [&](client::RunProbe& one) { run_probe(world, one); },
              [&](client::AnnounceServices& one) { integrations_.step(world, one); },
              [&](client::SignalTasks& one) { signal_tasks(world, one); },
              [&](client::RunScripts& one) { run_scripts(world, one); },
              [&](client::Answer& one) { answer(world, one.ask, one.refusal.has_value()); },
              [&](client::Report& one) {
                  world.trace.remark(world.now(), "node.report", number_ + 1, one.text);
              }},
        effect);
}

void NodeProcess::send_request(World& world, const client::SendRequest& effect) {
    const bool has_owner = effect.request->register_node().has_owner();
    const auto known = known_with(*effect.request);
    // A restore may revive an allocation, and this report then registers its services again.
    if (known) confirmed_.not_ended.insert(known->not_ended.begin(), known->not_ended.end());
    link_.ask(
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

void NodeProcess::write_state(World& world, client::WriteState& effect) {
    if (world.now() < disk_full_until_) {
        return tell_later(world, Duration{},
                          client::StateWriteFailed{effect.write, "no space left on device"});
    }
    Duration delay = world.scenario.world.disk.fsync.draw(prng_);
    delay += world.hardware[world.endpoint_of_node(number_)].disk.draw(world.now(), prng_);
    if (killed_in_write_) die_within(world, delay);
    in_progress_.unsynced.push_back(std::move(effect));
    after(world, delay, [](World& later, NodeProcess& node) {
        const client::StateWritten done{node.in_progress_.unsynced.front().write};
        node.sync_oldest_write();
        node.pass_crash_point(later);
        node.tell(later, done);
    });
}

void NodeProcess::sync_oldest_write() {
    for (auto& [key, value] : in_progress_.unsynced.front().changes) {
        if (value) {
            durable_[key] = std::move(value);
        } else {
            durable_.erase(key);
        }
    }
    in_progress_.unsynced.pop_front();
}

void NodeProcess::die_within(World& world, Duration span) {
    const Duration restart_after = *std::exchange(killed_in_write_, std::nullopt);
    const Duration when = prng_.between(Duration{}, span);
    world.after(when, [number = number_, agent = agent_incarnation_, restart_after](World& later) {
        if (later.nodes[number].agent_incarnation_ != agent) return;
        later.part<FaultInjector>().kill_agent(later, number, restart_after);
    });
}

void NodeProcess::prepare_ground(World& world, const client::PrepareGround& effect) {
    check_may_build(world, effect);
    directories_.insert(effect.allocation);
    take_over_data(world, effect);
    client::GroundPrepared done{effect.allocation};
    if (effect.network && effect.network->mode() == "bridge") {
        if (world.scenario.world.tasks.network_failure.happens(prng_)) {
            world.marks.add("task.network.failed");
            tell_later(world, directory_time,
                       client::GroundFailed{effect.allocation, "the simulated network failed"});
            return;
        }
        if (!networks_.exists(effect.allocation)) world.marks.add("task.network.made");
        done.network = networks_.make(effect.allocation);
    }
    tell_later(world, directory_time, std::move(done));
}

}  // namespace drover::sim
