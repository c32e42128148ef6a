// Changes the IP address of each machine in turn while tasks run and clients write. No acknowledged
// write may be lost and no task may restart.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <iostream>
#include <mutex>
#include <thread>

#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::hosts {
namespace {

using namespace cluster;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr double longest_pause_s = 5.0;

// Runs one thread per server that writes through it continuously. The test updates a server's URL
// when its address changes.
class Clients {
public:
    explicit Clients(Cluster& cluster) {
        for (std::size_t i = 0; i < cluster.server_count(); ++i)
            urls_.push_back(cluster.server(i).url());
        for (std::size_t i = 0; i < urls_.size(); ++i)
            threads_.emplace_back([this, i](const std::stop_token& stop) { write(stop, i); });
    }
    void stop() { threads_.clear(); }
    void set_url(std::size_t server, const std::string& url) {
        const std::lock_guard lock{mutex_};
        urls_[server] = url;
    }
    [[nodiscard]] std::size_t count() {
        const std::lock_guard lock{mutex_};
        return acknowledged_.size();
    }
    // Call this only after stop().
    [[nodiscard]] const std::set<std::string>& acknowledged() const { return acknowledged_; }
    // Returns the longest gap between two acknowledged writes, in seconds.
    [[nodiscard]] double longest_pause() const {
        Clock::duration longest{};
        for (std::size_t i = 1; i < times_.size(); ++i)
            longest = std::max(longest, times_[i] - times_[i - 1]);
        return std::chrono::duration<double>(longest).count();
    }

private:
    std::string url(std::size_t server) {
        const std::lock_guard lock{mutex_};
        return urls_[server];
    }
    void write(const std::stop_token& stop, std::size_t server) {
        std::string known;
        std::optional<Api> api;
        for (int i = 0; !stop.stop_requested(); ++i) {
            if (const std::string now = url(server); now != known)
                api.emplace(known = now, seconds{2});
            const std::string id = "job-" + std::to_string(server) + "-" + std::to_string(i);
            const bool done = api->register_job(register_job(id, 1, 0)).fate == Written::Fate::done;
            if (done) {
                const std::lock_guard lock{mutex_};
                acknowledged_.insert(id);
                times_.push_back(Clock::now());
            }
            pause_for(milliseconds{20});
        }
    }

    std::mutex mutex_;
    std::vector<std::string> urls_;
    std::set<std::string> acknowledged_;
    std::vector<Clock::time_point> times_;
    std::vector<std::jthread> threads_;  // last, so that they end first
};

class Moving : public testing::Test {
protected:
    void SetUp() override {
        if (!Site::refusal().empty()) GTEST_SKIP() << Site::refusal();
    }

    // Returns true when the servers know each other's current addresses, every server answers a
    // consistent read, and every node is registered with its current address.
    static bool has_settled(Cluster& cluster) {
        if (!cluster.is_ready() || !cluster.know_each_other()) return false;
        std::set<std::string> expected, reported;
        for (std::size_t i = 0; i < cluster.client_count(); ++i)
            expected.insert(cluster.host_of(cluster.client(i)).address());
        for (std::size_t i = 0; i < cluster.server_count(); ++i) {
            const auto nodes = cluster.server(i).api().get("/v1/nodes?consistent");
            if (!nodes) return false;
            for (const auto& node : items(*nodes)) reported.insert(text(node, {"Address"}));
        }
        return reported == expected;
    }

    static void move_all(const std::function<void(Cluster&, Machine&)>& move) {
        Cluster cluster{AsTheyCome{{}, raw_exec_block}};
        cluster.start();
        ASSERT_TRUE(eventually([&] { return cluster.is_ready(); }));
        ASSERT_EQ(cluster.server(0).api().register_job(job("steady", 3)).fate, Written::Fate::done);
        ASSERT_TRUE(eventually([&] { return cluster.runs("steady", 3); }));
        const auto tasks = cluster.tasks_of("steady");
        Clients clients{cluster};
        ASSERT_TRUE(eventually([&] { return clients.count() >= 10; }));
        for (std::size_t i = 0; i < cluster.machines().size(); ++i) {
            Machine& machine = *cluster.machines()[i];
            move(cluster, machine);
            if (i < cluster.server_count()) clients.set_url(i, machine.url());
            ASSERT_TRUE(eventually([&] { return has_settled(cluster); }))
                << "after " << machine.name() << " moved to " << machine.url();
        }
        const std::size_t so_far = clients.count();
        ASSERT_TRUE(eventually([&] { return clients.count() >= so_far + 10; }));
        clients.stop();
        std::cout << clients.acknowledged().size() << " writes, the longest pause "
                  << clients.longest_pause() << " s" << std::endl;
        EXPECT_LE(clients.longest_pause(), longest_pause_s);
        ASSERT_TRUE(eventually([&] { return cluster.agrees(); }));
        for (std::size_t i = 0; i < cluster.server_count(); ++i) {
            const auto known = cluster.job_ids(i);
            for (const auto& id : clients.acknowledged())
                EXPECT_TRUE(known.contains(id)) << id << " is lost on " << cluster.server(i).name();
        }
        EXPECT_EQ(cluster.tasks_of("steady"), tasks);
    }
};

TEST_F(Moving, machines_whose_agents_start_again_at_new_addresses_lose_nothing) {
    move_all([](Cluster& cluster, Machine& machine) {
        EXPECT_EQ(machine.stop(), 0) << machine.name();
        cluster.host_of(machine).move();
        machine.start();
    });
}

TEST_F(Moving, machines_whose_addresses_change_under_running_agents_lose_nothing) {
    move_all([](Cluster& cluster, Machine& machine) { cluster.host_of(machine).move(); });
}

}  // namespace
}  // namespace drover::agent::hosts
