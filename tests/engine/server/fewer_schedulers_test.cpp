// Tests a server that restarts with fewer scheduling workers than its row in the servers table
// says.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "engine/base/ensure.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/server/server.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t own_id = 1;

// A single server with a fixed number of workers. Time advances only in run_for().
class Machine {
public:
    void start(std::uint32_t schedulers) {
        workers_ = std::max(1U, schedulers);
        schema::ServerInfo self;
        self.set_raft_id(own_id);
        self.set_id(node_id(1).raw());
        self.set_name("alone");
        self.set_address("10.0.0.1:4647");
        self.set_region("global");
        self.set_raft_protocol(3);
        self.set_schedulers(schedulers);
        Config config;
        config.self = std::make_shared<const schema::ServerInfo>(self);
        config.bootstrap = {config.self};
        config.control.nodes_per_lane = 1;
        auto server = Server::recover(std::move(config), disk_, now_, ++seed_);
        ENSURE(server.has_value());
        server_.emplace(std::move(*server));
        asked_.clear();
    }
    void run_for(Duration time) {
        const Instant end = now_ + time;
        tell(TimePassed{});
        while (server_->next_deadline() && *server_->next_deadline() < end) {
            now_ = std::max(now_, *server_->next_deadline());
            tell(TimePassed{});
        }
        now_ = end;
    }
    void ask(schema::Request request) {
        tell(RequestReceived{Ticket{++last_ticket_},
                             std::make_shared<const schema::Request>(std::move(request))});
    }
    // Delivers the input and all inputs that result from it immediately.
    void tell(Input input) {
        std::vector<Input> inputs{std::move(input)};
        while (!inputs.empty()) {
            std::vector<Effect> effects;
            server_->step(now_, WallTime{now_.time_since_epoch().count()},
                          std::exchange(inputs, {}), effects);
            for (const Effect& effect : effects) carry_out(effect, inputs);
        }
    }
    [[nodiscard]] const Server& server() const { return *server_; }
    // The workers that were given a plan since the last start.
    [[nodiscard]] const std::set<std::uint32_t>& asked() const { return asked_; }
    bool plans = true;  // false: the workers never finish

private:
    void carry_out(const Effect& effect, std::vector<Input>& inputs) {
        if (const auto* log = std::get_if<WriteLog>(&effect)) {
            if (log->write.hard) disk_.raft.hard = *log->write.hard;
            for (const auto& entry : log->write.entries) disk_.raft.entries.push_back(entry);
            inputs.emplace_back(WriteCompleted{log->write.write});
        } else if (const auto* plan = std::get_if<ComputePlan>(&effect)) {
            asked_.insert(plan->worker);
            ASSERT_LT(plan->worker, workers_) << "there is no such worker";
            if (!plans) return;
            inputs.emplace_back(PlanComputed{plan->work, planner_.compute(*plan)});
        }
    }

    Instant now_{};
    std::uint64_t seed_ = 0;
    std::uint64_t last_ticket_ = 0;
    std::size_t workers_ = 0;
    DurableState disk_;
    Planner planner_;
    std::set<std::uint32_t> asked_;
    std::optional<Server> server_;
};

constexpr std::uint8_t nodes = 8;
constexpr int jobs = 12;

std::string numbered_job(int job) { return "job-" + std::to_string(job); }

// Registers enough nodes for many lanes, and leaves evaluations unplanned.
void leave_much_to_do(Machine& machine) {
    machine.run_for(5s);
    ASSERT_TRUE(machine.server().leads());
    for (std::uint8_t node = 1; node <= nodes; ++node) {
        machine.ask(register_node(node, 4000));
        machine.ask(node_status(node, "ready"));
    }
    machine.plans = false;
    for (int job = 0; job < jobs; ++job)
        machine.ask(register_job(service_job(numbered_job(job), 2)));
    machine.run_for(100ms);
    machine.plans = true;
}

std::size_t placed(const Machine& machine) {
    std::size_t count = 0;
    const auto view = machine.server().view();
    for (int job = 0; job < jobs; ++job) {
        for (const auto& row : view.allocations_of({"default", numbered_job(job)})) {
            count += row->terminal() ? 0 : 1;
        }
    }
    return count;
}

TEST(FewerSchedulers, a_leader_asks_only_the_workers_that_it_has_now) {
    for (const std::uint32_t left : {0U, 1U, 2U}) {
        SCOPED_TRACE(left);
        Machine machine;
        machine.start(4);
        leave_much_to_do(machine);
        ASSERT_EQ(machine.asked(), (std::set<std::uint32_t>{0, 1, 2, 3}));
        machine.start(left);
        machine.run_for(10s);
        EXPECT_EQ(placed(machine), 2U * jobs);
    }
}

TEST(FewerSchedulers, more_workers_than_before_are_used_at_once) {
    Machine machine;
    machine.start(1);
    leave_much_to_do(machine);
    ASSERT_EQ(machine.asked(), (std::set<std::uint32_t>{0}));
    machine.start(3);
    machine.run_for(10s);
    EXPECT_EQ(placed(machine), 2U * jobs);
    EXPECT_EQ(machine.asked(), (std::set<std::uint32_t>{0, 1, 2}));
}

// The leader may read the worker count from an outdated row.
TEST(FewerSchedulers, a_follower_plans_with_no_worker_that_it_does_not_have) {
    for (const std::uint32_t schedulers : {0U, 2U}) {
        Machine machine;
        machine.start(schedulers);
        machine.run_for(5s);
        const raft::Term term = machine.server().raft().term();
        const auto evaluation = std::make_shared<const schema::Evaluation>();
        for (const std::uint32_t worker : {schedulers, schedulers + 1, ~0U}) {
            machine.tell(PeerMessageReceived{
                raft::RaftId{2}, PlanRequest{term, 1, {}, evaluation, {}, 1, worker, {}}});
        }
        EXPECT_TRUE(machine.asked().empty());
    }
}

}  // namespace
}  // namespace drover::server
