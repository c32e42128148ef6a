#include "sim/script/workloads/waits/wait_operator.hpp"

#include <algorithm>
#include <set>

#include "engine/base/sometimes.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/views/diagnosis.hpp"
#include "sim/script/workloads/waits/interference.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/failing_jobs.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration remedy_time_max = std::chrono::seconds{30};
constexpr Duration command_timeout = std::chrono::seconds{10};
constexpr Duration command_retry_delay = std::chrono::milliseconds{500};
// The leader may refuse because of an entry that ends the wait and is not applied yet.
constexpr Duration refusal_grace = std::chrono::seconds{2};
// For so long after the chaos, a new wait may still be the result of a fault.
constexpr Duration aftermath_time = std::chrono::minutes{4};
// The machine stays off until the command has had its time.
constexpr Duration switched_off_time = remedy_time_max + command_timeout;

std::vector<schema::Wait> all_waits(const state::StateView& view) {
    std::set<state::JobKey> keys;
    for (const state::JobPtr& job : view.jobs()) keys.insert(state::key_of(*job));
    for (const state::AllocationPtr& row : view.allocations()) keys.insert(state::job_of(*row));
    std::vector<schema::Wait> waits;
    for (const state::JobKey& key : keys)
        std::ranges::move(views::waits_of(view, key, views::Amounts::none),
                          std::back_inserter(waits));
    return waits;
}

std::string wait_in_words(const schema::Wait& wait) {
    return "the wait `" + wait.kind() + "` (" + wait.subject() + ": " + wait.reason() + ")";
}

// Returns the failed allocation whose end the wait is for, or null.
state::AllocationPtr failed_holder(const state::StateView& view, const schema::Wait& wait) {
    if (wait.kind() != "predecessor" && wait.kind() != "stop") return nullptr;
    auto holder = view.allocation(state::to_uuid(wait.allocation_id()));
    if (holder && wait.kind() == "predecessor")
        holder = view.allocation(state::to_uuid(holder->body.previous_allocation()));
    return holder && holder->client_status == state::ClientStatus::failed ? holder : nullptr;
}

// The job fails for ever and is rescheduled without a limit, so one of its attempts always waits.
bool recurs_for_ever(const World& world, const state::StateView& view, const schema::Wait& wait) {
    const state::AllocationPtr holder = failed_holder(view, wait);
    return holder && keeps_failing(world, *holder->job) &&
           state::indexed_group(holder->job, holder->body.task_group())
               ->reschedule_policy()
               .unlimited();
}

// Its command leads to a new attempt, which may wait in the same way. A system job has no
// reschedule delay: each evaluation replaces what has failed, also the one that a command creates.
bool may_recur(const state::StateView& view, const schema::Wait& wait) {
    if (const auto holder = failed_holder(view, wait)) return holder->job->type() == "system";
    return wait.kind() == "reschedule" || wait.kind() == "deployment" ||
           (wait.kind() == "start" && !wait.command().starts_with("drover var put"));
}

bool is_calm(const World& world) {
    return world.part<Workload>().stopped() || world.part<Workload>().resting();
}

bool is_final_refusal(const schema::Response& response) {
    const auto code = static_cast<Errc>(response.failure().code());
    return code == Errc::invalid_argument || code == Errc::not_found || code == Errc::conflict ||
           code == Errc::permission_denied || code == Errc::unsupported;
}

}  // namespace

bool offers_remedies(const World& world) {
    const auto is_today = [](const auto& machine) { return machine.release().empty(); };
    return world.leader() != nullptr && std::ranges::all_of(world.servers, is_today) &&
           std::ranges::all_of(world.nodes, is_today) &&
           world.leader()->view().feature_level() >= state::serving_level;
}

void WaitOperator::start(World& world) {
    for (const ClientLoad& load : world.scenario.clients) {
        if (load.kind == "wait-operator")
            survey(world, load.interval / load.count, load.older_than);
    }
}

std::string WaitOperator::unfinished() const {
    if (!open_.empty())
        return "the operator's command has yet to end " + wait_in_words(open_.begin()->second.wait);
    for (const schema::Wait& wait : surveyed_) {
        if (first_seen_.contains(wait.id()) && !endless_.contains(wait.id()))
            return "the operator has yet to end " + wait_in_words(wait);
    }
    return {};
}

bool WaitOperator::end_wait(World& world, const std::string& job, const std::string& kind) {
    if (!offers_remedies(world)) return false;
    std::vector<schema::Wait> waits = all_waits(world.leader()->view());
    std::erase_if(waits, [&](const schema::Wait& wait) {
        return (!job.empty() && wait.job_id() != job) || (!kind.empty() && wait.kind() != kind);
    });
    if (waits.empty()) return false;
    begin(world, *std::ranges::min_element(waits, {}, &schema::Wait::since), world.now());
    return true;
}

// A wait's age counts from the operator's first sight of it, because the leader's clock may jump.
void WaitOperator::survey(World& world, Duration interval, Duration older_than) {
    world.after(interval, [interval, older_than](World& later) {
        later.part<WaitOperator>().survey(later, interval, older_than);
    });
    if (!is_calm(world)) chaos_seen_at_ = world.now();
    if (!offers_remedies(world)) return;
    const bool retries = world.now() - chaos_seen_at_ < aftermath_time;
    const state::StateView& view = world.leader()->view();
    if (std::exchange(surveyed_index_, view.applied_index()) != view.applied_index())
        surveyed_ = all_waits(view);
    const std::map<std::string, Instant> earlier = std::exchange(first_seen_, {});
    endless_.clear();
    for (const schema::Wait& wait : surveyed_) {
        const auto known = earlier.find(wait.id());
        if (known == earlier.end() && !retries && may_recur(view, wait)) continue;
        const Instant since = known == earlier.end() ? world.now() : known->second;
        first_seen_[wait.id()] = since;
        if (since - chaos_seen_at_ >= aftermath_time && recurs_for_ever(world, view, wait))
            endless_.insert(wait.id());
        const auto has_same_job = [&](const auto& one) {
            return one.second.wait.job_id() == wait.job_id();
        };
        const bool frees_scheduler =
            wait.kind() == "scheduler" && std::ranges::none_of(open_, [](const auto& one) {
                return one.second.wait.kind() == "scheduler";
            });
        if (world.now() - since < older_than ||
            (std::ranges::any_of(open_, has_same_job) && !frees_scheduler))
            continue;
        begin(world, wait, world.now());
    }
}

void WaitOperator::begin(World& world, const schema::Wait& wait, Instant first_run_at) {
    world.judge("remedy");
    world.trace.remark(world.now(), "operator.runs", 0, wait.command());
    auto commands = shell_commands(wait.command());
    if (!commands)
        return world.fail("remedy", "`" + wait.command() + "`: " + commands.error().message);
    Remedy remedy{wait, first_run_at, world.now(), world.now() + remedy_time_max, *commands};
    remedy.nodes_index = world.leader()->view().table_index(state::Table::nodes);
    open_.emplace(++last_number_, std::move(remedy));
    send_next(world, last_number_);
}

void WaitOperator::send_later(World& world, std::uint64_t number) {
    world.after(command_retry_delay,
                [number](World& later) { later.part<WaitOperator>().send_next(later, number); });
}

void WaitOperator::send_next(World& world, std::uint64_t number) {
    if (!open_.contains(number)) return;
    Remedy& remedy = open_.at(number);
    const ServerProcess* const leader = world.leader();
    if (leader == nullptr) return send_later(world, number);
    const Uuid id = Uuid::mint(world.wall(), prng_);
    auto call = call_of(remedy.commands.front(), leader->view(), world.scenario.cluster.region, id);
    if (!call && call.error().code == Errc::unsupported)
        return world.fail("remedy", "`" + remedy.wait.command() + "`: " + call.error().message);
    if (!call) {
        remedy.refusal = call.error().message;
        remedy.deadline = world.now() + refusal_grace;
        return;
    }
    remedy.needs_nodes = call->needs_nodes;
    if (call->resumed) return ask_node(world, number, *call->resumed);
    remedy.switched_off = call->switched_off;
    for (const NodeProcess& node : world.nodes) {
        if (node.id() == call->switched_off)
            world.part<FaultInjector>().switch_off(world, node.number(), switched_off_time);
    }
    if (call->awaits_node_down) {
        remedy.was_hindered = true;
        return send_later(world, number);
    }
    call->request.set_request_id(id.raw());
    world.part<Interference>().set_sender(number);
    world.requests.ask(
        world, std::nullopt, leader->number(),
        std::make_shared<const schema::Request>(std::move(call->request)), command_timeout,
        [number, prepares = call->is_preparation](World& later, const Answer& answer) {
            later.part<WaitOperator>().take_answer(later, number, answer, prepares);
        });
    world.part<Interference>().set_sender(0);
}

// An agent that ends gives no answer. The operator then runs the command again at the deadline.
void WaitOperator::ask_node(World& world, std::uint64_t number,
                            const CommandCall::ResumedTask& resumed) {
    Remedy& remedy = open_.at(number);
    remedy.asks_node = true;
    const auto node =
        std::ranges::find(world.nodes, state::to_uuid(remedy.wait.node_id()), &NodeProcess::id);
    if (node == world.nodes.end() || !node->agent_runs()) return send_later(world, number);
    node->requests.run_task(world, resumed.allocation, resumed.task,
                            [number](World& later, bool is_refused) {
                                auto& open = later.part<WaitOperator>().open_;
                                if (!open.contains(number)) return;
                                if (!is_refused) return open.at(number).commands.clear();
                                open.at(number).refusal = "the node has refused";
                            });
}

void WaitOperator::take_answer(World& world, std::uint64_t number, const Answer& answer,
                               bool is_preparation) {
    if (!open_.contains(number)) return;
    Remedy& remedy = open_.at(number);
    if (is_preparation) return send_later(world, number);
    if (answer.response && !answer.response->has_failure()) {
        world.notify(&Observer::write_acknowledged, *answer.response);
    } else if (!answer.response || !is_final_refusal(*answer.response)) {
        remedy.was_repeated = true;
        return send_later(world, number);
    } else if (!remedy.was_repeated || remedy.commands.size() == 1) {
        remedy.refusal = answer.response->failure().message();
        remedy.deadline = world.now() + refusal_grace;
        return;
    }
    remedy.commands.erase(remedy.commands.begin());
    if (!remedy.commands.empty()) send_later(world, number);
}

bool WaitOperator::is_hindered(const World& world, const Remedy& remedy) {
    if (world.part<Interference>().hinders_leader(world)) return true;
    const auto& settings = world.leader()->view().scheduler_configuration();
    if (settings && (settings->held() || settings->pause_eval_broker()) &&
        remedy.wait.kind() != "scheduler")
        return true;
    const std::array nodes{state::to_uuid(remedy.wait.node_id()),
                           state::to_uuid(remedy.wait.holder_node_id())};
    return remedy.needs_nodes && std::ranges::any_of(nodes, [&](const Uuid& node) {
               return node != remedy.switched_off &&
                      world.part<Interference>().hinders_node(world, node);
           });
}

void WaitOperator::poll(World& world) {
    // A further try gets a higher number, and is first judged in the next poll.
    const std::uint64_t last = last_number_;
    for (auto one = open_.begin(); one != open_.end() && one->first <= last;)
        one = judge(world, one->first, one->second) ? open_.erase(one) : std::next(one);
}

bool WaitOperator::judge(World& world, std::uint64_t number, Remedy& remedy) {
    remedy.was_hindered = remedy.was_hindered || is_hindered(world, remedy);
    if (!offers_remedies(world)) return false;
    const std::vector<schema::Wait> waits =
        views::waits_of(world.leader()->view(), {remedy.wait.namespace_(), remedy.wait.job_id()},
                        views::Amounts::none);
    const auto same = std::ranges::find(waits, remedy.wait.id(), &schema::Wait::id);
    remedy.has_ended = remedy.has_ended || same == waits.end();
    if (!remedy.has_ended) return judge_lasting(world, number, remedy, *same);
    if (remedy.commands.empty()) world.marks.add_remedy(remedy.wait.kind());
    // The first of two commands may end the wait. The second one must still be accepted.
    const bool is_half_done =
        remedy.commands.size() < shell_commands(remedy.wait.command())->size();
    if (remedy.refusal && is_half_done && !remedy.was_repeated &&
        !world.part<Interference>().has_crossed(number, remedy.wait.job_id(), remedy.run_at))
        world.fail("remedy", "the second half of `" + remedy.wait.command() +
                                 "` is refused: " + *remedy.refusal);
    return remedy.commands.empty() || remedy.refusal || remedy.asks_node;
}

bool WaitOperator::judge_lasting(World& world, std::uint64_t number, Remedy& remedy,
                                 const schema::Wait& now) {
    if (world.now() < remedy.deadline) return false;
    const bool counts_nodes = now.kind() == "capacity" || now.kind() == "quota";
    // The state has moved on while the command was on its way, and the wait names another one.
    const bool is_outdated = remedy.refusal && now.command() != remedy.wait.command();
    if (is_outdated) SOMETIMES("checks.remedy_outdated");
    const bool is_overtaken =
        world.part<Interference>().has_crossed(number, now.job_id(), remedy.run_at) ||
        (remedy.refusal && remedy.was_repeated) || is_outdated ||
        (counts_nodes &&
         world.leader()->view().table_index(state::Table::nodes) != remedy.nodes_index);
    const bool is_excused = remedy.was_hindered && (!remedy.refusal || remedy.asks_node) &&
                            world.excuses("cut-off", remedy.first_run_at);
    if (is_excused && !remedy.asks_node) {
        remedy.was_hindered = false;
        remedy.deadline = world.now() + remedy_time_max;
        return false;
    }
    if (is_excused || (is_overtaken && world.excuses("overtaken", remedy.first_run_at))) {
        begin(world, now, remedy.first_run_at);
        return true;
    }
    const std::string outcome = remedy.refusal            ? "is refused: " + *remedy.refusal
                                : remedy.commands.empty() ? "does not end it"
                                                          : "gets no answer";
    world.fail("remedy",
               wait_in_words(now) + " names `" + remedy.wait.command() + "`, which " + outcome);
    return true;
}

}  // namespace drover::sim
