#include "sim/tools/real/real_run.hpp"

#include <thread>

#include "engine/views/diagnosis.hpp"
#include "io/runtime/clock.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/run/assertions.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/tools/real/real_register.hpp"
#include "sim/tools/real/real_steps.hpp"

namespace drover::sim {
namespace {

constexpr Duration poll_interval = std::chrono::milliseconds{100};
constexpr Duration boot_timeout = std::chrono::minutes{1};
constexpr Duration real_rest = std::chrono::seconds{1};

// A job may wait for an operator, but not for the cluster.
std::string restless_job(const RealWorld& world) {
    for (const JobLoad& load : world.scenario.jobs) {
        const state::JobPtr job = world.view().job(world.key_of(load.id));
        if (!job || load.is_parent() || is_meant_to_fail(*job)) continue;
        const auto diagnosis = views::diagnose(world.view(), job, views::Amounts::free);
        for (const schema::Cause& cause : diagnosis.causes.sorted(SIZE_MAX)) {
            const bool is_blocked = cause.kind() == schema::Cause::NOT_PLACED;
            if (is_blocked && (load.may_wait || load.on_every_node())) break;
            if (is_blocked || cause.severity() == schema::Cause::UPDATING)
                return "job " + load.id + ": " + cause.text();
        }
    }
    return {};
}

class RealRun {
public:
    RealRun(const Scenario& scenario, std::uint64_t seed, const RealOptions& options)
        : scenario_{scenario},
          progress_{options.progress},
          world_{scenario, seed, background_, options.program, options.log_dir} {}

    RunReport report() {
        boot();
        requests_.start();
        while (!world_.failure() && world_.now() < Instant{scenario_.phases.chaos}) {
            poll();
            if (!scenario_.clients.empty()) register_.operate(world_);
        }
        if (!world_.failure()) converge();
        if (!scenario_.clients.empty()) register_.finish(world_);
        steps_.finish();
        for (std::size_t i = 0; i < scenario_.checks.sometimes.size(); ++i) {
            if (!assertions_.sometimes()[i])
                world_.fail("sometimes", "never seen: " + scenario_.checks.sometimes[i].text);
        }
        RunReport result;
        if (const auto& failure = world_.failure()) {
            result.verdict = failure->verdict;
            result.check = failure->check;
            result.message = failure->message;
            result.failed_at = failure->at.time_since_epoch();
        }
        return result;
    }

private:
    // Nodes start once there is a leader, because they back off without one.
    void boot() {
        const Instant end = io::now() + boot_timeout;
        Endpoint started = 0;
        for (std::string lag; !(lag = world_.lagging_machine()).empty(); world_.observe()) {
            if (io::now() > end)
                return world_.fail("converge",
                                   "the cluster did not start: " + lag + "; see --keep");
            while (started <
                   (world_.roles().leader ? world_.hardware.size() : world_.servers.size()))
                world_.start_agent(started++);
            std::this_thread::sleep_for(poll_interval);
        }
        began_ = io::now();
    }

    void poll() {
        Instant next = world_.now() + poll_interval;
        if (world_.has_future()) next = std::min(next, world_.next_event_at());
        std::this_thread::sleep_for(next - Instant{io::now() - began_});
        const Instant now{io::now() - began_};
        world_.at(now, [](World&) {});
        while (world_.has_future() && world_.next_event_at() <= now) world_.advance();
        requests_.send();
        world_.observe();
        assertions_.look(world_, world_);
        assertions_.check_deadlines(world_);
        steps_.look();
        if (progress_) progress_(now.time_since_epoch(), 0);
    }

    [[nodiscard]] std::string unrest() const {
        for (const std::string& reason : {world_.lagging_machine(), requests_.waiting_text(),
                                          assertions_.outstanding(world_), restless_job(world_)}) {
            if (!reason.empty()) return reason;
        }
        const Assertion* const condition = assertions_.false_now(world_);
        return condition == nullptr ? "" : "no longer true: " + condition->text;
    }

    void converge() {
        requests_.stop();
        steps_.heal();
        assertions_.heal(world_);
        const Instant end = world_.now() + scenario_.phases.converge;
        for (Instant busy_at = world_.now();
             !world_.failure() && world_.now() - busy_at < real_rest;) {
            poll();
            const std::string reason = unrest();
            if (reason.empty()) continue;
            busy_at = world_.now();
            if (busy_at > end)
                world_.fail("converge", "the healed cluster did not converge: " + reason);
        }
    }

    const Scenario& scenario_;
    RunProgress progress_;
    Background background_{0};
    RealWorld world_;
    RealOperator requests_{world_};
    RealSteps steps_{world_, requests_};
    RealRegister register_;
    Assertions assertions_{scenario_.checks};
    Instant began_;
};

}  // namespace

RunReport run_real(const Scenario& scenario, std::uint64_t seed, const RealOptions& options) {
    return RealRun{scenario, seed, options}.report();
}

}  // namespace drover::sim
