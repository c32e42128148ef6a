#include "tests/e2e/cluster/faults.hpp"

#include <gtest/gtest.h>

namespace drover::agent::cluster {

using std::chrono::milliseconds;

void Faults::cause_one() {
    const auto leader = cluster_.leader();
    ended_.clear();
    paused_.clear();
    const bool network = cluster_.site() != nullptr && prng_.chance(1, 2);
    if (network) disturb_network();
    if (!network || prng_.chance(1, 2)) {
        disturb_processes();
    } else {
        wait_between(50, 3000);
    }
    if (network) heal_network();
    if (!leader || ended_.contains(&cluster_.server(*leader)) || cluster_.leader() == leader)
        return;
    // A leader that was paused, cut off or left without a majority has to be replaced.
    const bool was_disturbed = network || paused_.contains(&cluster_.server(*leader)) ||
                               ended_.size() + paused_.size() > 1;
    note(was_disturbed ? "(disturbed leader replaced)" : "(undisturbed leader replaced)");
}

// Picks the leader half of the time, and otherwise a random server.
std::size_t Faults::some_server() {
    const std::size_t some = prng_.below(cluster_.server_count());
    return prng_.chance(1, 2) ? cluster_.leader().value_or(some) : some;
}

void Faults::disturb_processes() {
    const std::size_t target = some_server();
    Machine& server = cluster_.server(target);
    Machine& next = cluster_.server((target + 1) % cluster_.server_count());
    switch (prng_.below(7)) {
        case 0:
        case 1:
            note("kill");
            return kill({&server});
        case 2:
            note("kill of two");
            return kill({&server, &next});
        case 3:
            note("pause");
            return pause({&server});
        case 4:
            note("pause of two");
            return pause({&server, &next});
        case 5:
            note("restart");
            ended_.insert(&server);
            // The previous fault may have just started it. SIGTERM ends a program that is still
            // being loaded, before it can catch any signal.
            EXPECT_TRUE(eventually([&] { return server.api().get("/v1/agent/self").has_value(); }))
                << server.name();
            EXPECT_EQ(server.stop(), 0) << server.name();
            return server.start();
        default:
            note("kill of a client");
            return kill({&cluster_.client(prng_.below(cluster_.client_count()))});
    }
}

void Faults::disturb_network() {
    const auto machines = cluster_.machines();
    hosts::Site& site = *cluster_.site();
    hosts::Host& one = cluster_.host_of(cluster_.server(some_server()));
    hosts::Host* other = &one;
    while (other == &one) other = &cluster_.host_of(*machines[prng_.below(machines.size())]);
    switch (prng_.below(4)) {
        case 0:
            note("server cut off");
            for (const Machine* machine : machines) {
                const hosts::Host& far = cluster_.host_of(*machine);
                if (&far != &one) site.cut(one, far);
            }
            return;
        case 1:
            note("cut between two");
            return site.cut(one, *other);
        case 2:
            note("loss in one direction");
            return prng_.chance(1, 2)
                       ? site.lose(one, *other, 100)
                       : site.lose(*other, one, static_cast<unsigned>(20 + prng_.below(80)));
        default:
            note("distance");
            distant_ = &one;
            return one.delay(milliseconds{5 + prng_.below(100)});
    }
}

void Faults::heal_network() {
    cluster_.site()->heal();
    if (distant_ != nullptr) distant_->delay(milliseconds{0});
    distant_ = nullptr;
}

void Faults::wait_between(std::uint64_t low, std::uint64_t high) {
    pause_for(milliseconds{low + prng_.below(high - low)});
}

void Faults::kill(const std::vector<Machine*>& machines) {
    for (Machine* machine : machines) machine->kill();
    ended_.insert(machines.begin(), machines.end());
    wait_between(10, 2000);
    for (Machine* machine : machines) machine->start();
}

void Faults::pause(const std::vector<Machine*>& machines) {
    for (Machine* machine : machines) machine->pause();
    paused_.insert(machines.begin(), machines.end());
    wait_between(50, 3000);
    for (Machine* machine : machines) machine->resume();
}

}  // namespace drover::agent::cluster
