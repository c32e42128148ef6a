// Whatever happens in whatever order: the rules that the scripted host checks hold at every step,
// and once the world is well again the agent does what its servers want, and rests.
#include <gtest/gtest.h>

#include "engine/schema/objects/statuses.hpp"
#include "tests/engine/client/scripted_host.hpp"
#include "tests/long_form.hpp"

namespace drover::client {
namespace {

class Chaos {
public:
    explicit Chaos(std::uint64_t seed) : prng_{seed} {
        host_.disk = ScriptedHost::Disk::holds;
        for (int number = 0; number < 3; ++number) place();
    }

    void run(int events) {
        for (int event = 0; event < events && !testing::Test::HasFailure(); ++event) once();
    }

    void heal() {
        host_.disk = ScriptedHost::Disk::answers;
        host_.driver = ScriptedHost::Driver::starts;
        host_.reachable = true;
        host_.stops_at_once = true;
        host_.directories_fail = false;
        host_.networks_fail = false;
        host_.transfer = ScriptedHost::Transfer::arrives;
        host_.finish_write(true);
        for (const auto& key : std::set<TaskKey>{host_.held}) host_.finish_start(key);
        for (const auto& key : std::set<TaskKey>{host_.asked_to_stop}) {
            const auto found = host_.processes.find({key.allocation, key.task});
            if (found != host_.processes.end() && found->second == key) host_.exit_key(key, {});
        }
        host_.publish();
        host_.advance(minutes{45});
        host_.publish();
        for (int round = 0; round < 4; ++round) {
            host_.advance(minutes{5});
            end_short_tasks();
        }
        host_.advance(minutes{5});
    }

    // What is meant to end does so.
    void end_short_tasks() {
        for (const auto& [place, key] : std::map{host_.processes}) {
            if (key.task == "init" || key.task == "clean") host_.exit_key(TaskKey{key}, {});
        }
    }

    void expect_well() {
        for (const auto& [id, allocation] : host_.placed) {
            SCOPED_TRACE(allocation.name());
            std::string status = "nowhere";
            for (const auto& one : host_.client->allocations()) {
                if (one.id == id) status = one.client_status;
            }
            if (status == "nowhere") {
                EXPECT_TRUE(is_terminal(client_status_of(allocation)));
                continue;
            }
            EXPECT_EQ(host_.placed.at(id).client_status(), status) << "servers know the latest";
            EXPECT_NE(status, "pending");
            EXPECT_FALSE(allocation.desired_status() != "run" && status == "running");
        }
        for (const auto& [place, key] : host_.processes) {
            EXPECT_TRUE(host_.placed.contains(place.first)) << "an orphan";
            EXPECT_EQ(host_.placed.at(place.first).desired_status(), "run");
        }
        for (const auto& id : host_.directories) EXPECT_TRUE(host_.placed.contains(id));
        for (const auto& [id, address] : host_.networks) {
            const auto summary = host_.summary(id.bytes[15]);
            EXPECT_TRUE(summary.client_status == "running" || summary.client_status == "pending")
                << "a network is left of an allocation that is " << summary.client_status;
        }
        const int batches = host_.report_batches;
        const int writes = host_.count<WriteState>();
        host_.advance(minutes{10});
        EXPECT_EQ(host_.report_batches, batches) << "at rest there is nothing to report";
        EXPECT_EQ(host_.count<WriteState>(), writes);
    }

    [[nodiscard]] int starts() const { return host_.count<StartTask>(); }
    [[nodiscard]] int recoveries() const { return host_.count<RecoverTask>(); }

private:
    void once() {
        switch (prng_.below(26)) {
            case 0: case 1: case 2: case 3: case 4: case 5: case 6: case 7:
                return deliver_one();
            case 8: case 9: case 10:
                return host_.finish_write(true);
            case 11: {
                const Duration most = prng_.chance(1, 8) ? Duration{minutes{10}} : seconds{3};
                host_.move_to(host_.now + prng_.between(Duration{}, most));
                return host_.deliver({TimePassed{}});
            }
            case 12:
                return place();
            case 13:
                if (const int number = any(); number >= 0) host_.want_stopped(number);
                return;
            case 14:
                if (const int number = any(); number >= 0) host_.forget_allocation(number);
                return;
            case 15:
                return host_.publish();
            case 16: case 17:
                return exit_one();
            case 18:
                // The write in flight may have reached the disk although nobody learned of it.
                if (prng_.chance(1, 2)) host_.finish_write(true);
                if (prng_.chance(1, 2)) start_held();
                past_.clear();  // nobody is left to repeat it
                return prng_.chance(1, 6) ? host_.restart_machine() : host_.restart_agent();
            case 19:
                host_.reachable = prng_.chance(2, 3);
                return;
            case 20:
                host_.driver = static_cast<ScriptedHost::Driver>(prng_.below(3));
                return;
            case 21:
                return start_held();
            case 22:
                host_.stops_at_once = prng_.chance(1, 2);
                host_.knows_node = prng_.chance(4, 5);
                host_.directories_fail = prng_.chance(1, 10);
                host_.networks_fail = prng_.chance(1, 10);
                host_.transfer = static_cast<ScriptedHost::Transfer>(prng_.below(4));
                return;
            case 23:
            case 24:
                return wish();
            default:
                return repeat_news();
        }
    }

    void deliver_one() {
        if (host_.happened.empty()) return host_.deliver({TimePassed{}});
        const auto place = host_.happened.begin() +
                           static_cast<std::ptrdiff_t>(prng_.below(host_.happened.size()));
        Input input = *place;
        host_.happened.erase(place);
        const bool once_only = std::holds_alternative<DataFetched>(input) ||
                               std::holds_alternative<DataFetchFailed>(input);
        // It will be told twice.
        if (prng_.chance(1, 10) && !once_only) host_.happened.push_back(input);
        host_.deliver({std::move(input)});
    }

    void place() {
        if (host_.placed.size() >= 6 || next_ > 190) return;
        JobSpec spec;
        spec.id = "job" + std::to_string(next_);
        spec.type = prng_.chance(1, 2) ? "service" : "batch";
        spec.attempts = static_cast<int>(prng_.below(3));
        spec.delay = seconds{prng_.below(4)};
        spec.mode = prng_.chance(1, 3) ? "delay" : "fail";
        if (prng_.chance(1, 3)) spec.shutdown_delay = seconds{3};
        if (prng_.chance(1, 2)) spec.tasks.push_back({.name = "side", .leader = true});
        if (prng_.chance(1, 3)) spec.tasks.push_back({.name = "init", .hook = "prestart"});
        if (prng_.chance(1, 3)) {
            spec.tasks.push_back({.name = "proxy", .hook = "prestart", .sidecar = true});
        }
        if (prng_.chance(1, 3)) spec.tasks.push_back({.name = "clean", .hook = "poststop"});
        if (prng_.chance(1, 3)) spec.network = "bridge";
        spec.migrate = prng_.chance(1, 4);
        auto& allocation = host_.place(next_, spec);
        if (prng_.chance(1, 2)) allocation.set_deployment_id(id_of(199).raw());
        if (next_ > 1) allocation.set_previous_allocation(id_of(next_ - 1).raw());
        if (spec.migrate) come_from_elsewhere(allocation);
        ++next_;
    }

    void come_from_elsewhere(schema::Allocation& allocation) {
        Uuid before = id_of(next_);
        before.bytes[0] = 2;
        allocation.set_previous_allocation(before.raw());
        schema::Allocation& there = host_.elsewhere[before];
        there.set_node_id(id_of(201).raw());
        there.set_client_status(prng_.chance(1, 8) ? "running" : "complete");
    }

    int any() {
        if (host_.placed.empty()) return -1;
        auto found = host_.placed.begin();
        std::advance(found, static_cast<std::ptrdiff_t>(prng_.below(host_.placed.size())));
        return found->first.bytes[15];
    }

    void exit_one() {
        if (host_.processes.empty()) return;
        auto found = host_.processes.begin();
        std::advance(found, static_cast<std::ptrdiff_t>(prng_.below(host_.processes.size())));
        const TaskKey key = found->second;
        host_.exit_key(key, {.exit_code = static_cast<int>(prng_.below(2))});
        past_.push_back(key);
    }

    void start_held() {
        if (!host_.held.empty()) host_.finish_start(*host_.held.begin());
    }

    void change_files() {
        if (host_.processes.empty()) return;
        const TaskKey key = host_.processes.begin()->second;
        const std::vector<std::string> signals{"SIGHUP"};
        host_.happened.emplace_back(TaskFilesChanged{key, seconds{5}, prng_.chance(1, 2), signals});
    }

    void wish() {
        if (prng_.chance(1, 4)) return change_files();
        const int number = any();
        if (number < 0) return;
        const std::string task = prng_.chance(1, 2) ? "" : "web";
        if (prng_.chance(1, 4)) {
            host_.happened.emplace_back(SignalAsked{AskId{1}, id_of(number), task, "SIGHUP"});
        } else {
            const bool all = task.empty() && prng_.chance(1, 2);
            host_.happened.emplace_back(RestartAsked{AskId{1}, id_of(number), task, all});
        }
    }

    void repeat_news() {
        if (past_.empty()) return;
        const TaskKey key = past_[static_cast<std::size_t>(prng_.below(past_.size()))];
        const auto running = host_.processes.find({key.allocation, key.task});
        if (running != host_.processes.end() && running->second == key) return;
        host_.happened.emplace_back(TaskExited{key, {.exit_code = 1}});
    }

    Prng prng_;
    ScriptedHost host_;
    int next_ = 1;
    std::vector<TaskKey> past_;
};

TEST(AgentChaos, never_breaks_a_rule_and_ends_well) {
    int starts = 0, recoveries = 0;
    const unsigned stride = quick_or_long(5U, 1U), seeds = 500 / stride;
    for (std::uint64_t seed = 1; seed <= 500; seed += stride) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        Chaos chaos{seed};
        chaos.run(static_cast<int>(75 + seed % 600));
        chaos.heal();
        chaos.expect_well();
        starts += chaos.starts();
        recoveries += chaos.recoveries();
        if (HasFailure()) return;
    }
    EXPECT_GT(starts, 3.0 * seeds) << "the chaos must reach deep enough to mean something";
    EXPECT_GT(recoveries, 0.3 * seeds);
}

}  // namespace
}  // namespace drover::client
