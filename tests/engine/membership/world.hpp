// Simulates servers that join over a network that drops, duplicates and reorders messages. Servers
// crash and restart at any time with what their disks hold. Raft is modelled simply: once a
// majority of a formed cluster runs and one of them knows the cluster, it admits the other founders
// and any server that asks.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/membership/membership.hpp"

namespace drover::membership {

struct World {
    struct Server {
        Card card;
        bool dated = true;                  // false: its card has no timestamp, as before 0.3.0
        std::optional<Membership> machine;  // empty while the server is down
        SavedPromise disk;
        std::optional<SavedPromise> unsynced;
        // Lost on restart: the voters that Raft was started with, or whether it awaits a cluster.
        std::optional<std::vector<Uuid>> formed;
        bool awaiting = false;
        std::optional<std::vector<Uuid>> cluster;  // durable: the founders of its cluster
    };
    struct Flight {
        std::string to;
        Message message;
    };

    Prng prng;
    std::vector<Server> servers;
    std::vector<Flight> network;
    std::vector<std::vector<Uuid>> formed;
    Instant now{};
    unsigned loss_percent = 0;

    World(std::uint64_t seed, std::size_t count, std::uint32_t expect) : prng{seed} {
        for (std::size_t i = 0; i < count; ++i) {
            Server server;
            server.card.id = Uuid::mint(WallTime{1'000'000'000}, prng);
            server.card.raft_id = raft_id_of(server.card.id);
            server.card.name = "s" + std::to_string(i);
            server.card.region = "global";
            server.card.join_address = server.card.name;
            server.card.bootstrap_expect = expect;
            servers.push_back(server);
        }
        for (Server& server : servers) start(server);
    }

    void start(Server& server) {
        // Each server starts with two random addresses, so that servers propose different sets.
        Config config{server.card, {}, std::chrono::seconds{1}, 256};
        for (int i = 0; i < 2; ++i) {
            config.join_addresses.push_back(servers[prng.below(servers.size())].card.join_address);
        }
        config.join_addresses.push_back("s0");
        config.self.has_state = server.cluster.has_value();
        config.self.told_at_ns = server.dated ? now.time_since_epoch().count() + 1 : 0;
        stop(server);
        server.machine.emplace(config, server.disk, now, Prng{prng.next()});
    }
    static void stop(Server& server) {
        server.machine.reset();
        server.unsynced.reset();
        server.formed.reset();
        server.awaiting = false;
    }
    // An unsynced write is lost half of the time.
    void crash(Server& server) {
        if (server.unsynced && prng.chance(1, 2)) server.disk = *server.unsynced;
        stop(server);
    }

    void step(Server& server, const Input& input) {
        if (!server.machine) return;
        std::vector<Effect> effects;
        server.machine->step(now, input, effects);
        for (Effect& effect : effects) carry_out(server, effect);
    }
    void carry_out(Server& server, Effect& effect) {
        if (auto* send = std::get_if<SendMessage>(&effect)) {
            network.push_back({send->address, send->message});
        } else if (auto* save = std::get_if<SavePromise>(&effect)) {
            server.unsynced = save->saved;
        } else if (auto* form = std::get_if<FormCluster>(&effect)) {
            std::vector<Uuid> founders;
            for (const Card& card : form->servers) founders.push_back(card.id);
            formed.push_back(founders);
            server.formed = std::move(founders);
        } else if (std::holds_alternative<AwaitCluster>(effect)) {
            server.awaiting = true;
        } else if (auto* admit = std::get_if<AdmitServer>(&effect)) {
            Server& newcomer = *find(admit->newcomer.id);
            if (server.cluster && newcomer.awaiting) take_in(newcomer, *server.cluster);
        }
    }

    Server* find(const Uuid& id) {
        const auto found = std::find_if(servers.begin(), servers.end(),
                                        [&](const Server& one) { return one.card.id == id; });
        return found == servers.end() ? nullptr : &*found;
    }
    Server* at(const std::string& address) {
        const auto found = std::find_if(servers.begin(), servers.end(), [&](const Server& one) {
            return one.card.join_address == address;
        });
        return found == servers.end() ? nullptr : &*found;
    }

    void deliver_one() {
        const std::size_t chosen = prng.below(network.size());
        const Flight flight = network[chosen];
        if (!prng.chance(loss_percent, 200))
            network.erase(network.begin() + static_cast<long>(chosen));
        if (prng.chance(loss_percent, 100)) return;
        if (Server* server = at(flight.to)) step(*server, MessageReceived{flight.message});
    }

    void take_in(Server& server, const std::vector<Uuid>& cluster) {
        if (server.cluster) return;
        server.cluster = cluster;
        step(server, BecameMember{});
    }
    // Elects a leader if the cluster has a quorum, which makes its servers' membership durable.
    void let_lead(const std::vector<Uuid>& cluster) {
        std::vector<Server*> voters;
        bool known = false;
        for (const Uuid& id : cluster) {
            Server& server = *find(id);
            const bool belongs = server.formed == cluster || server.cluster == cluster;
            if (!server.machine || !(belongs || server.awaiting)) continue;
            voters.push_back(&server);
            known = known || belongs;
        }
        if (!known || voters.size() <= cluster.size() / 2) return;
        for (Server* server : voters) take_in(*server, cluster);
    }

    void something_happens() {
        Server& server = servers[prng.below(servers.size())];
        switch (prng.below(5)) {
            case 0:
                now += prng.between(Duration{0}, std::chrono::milliseconds{300});
                return step(server, TimePassed{});
            case 1:
                if (!server.unsynced) return;
                server.disk = *std::exchange(server.unsynced, std::nullopt);
                return step(server, PromiseSaved{});
            case 2:
                if (!formed.empty() && prng.chance(1, 4))
                    let_lead(formed[prng.below(formed.size())]);
                return;
            default:
                if (!network.empty()) deliver_one();
                if (network.size() > 3000) network.resize(100);
        }
    }

    // Whether every running server belongs to a working cluster.
    [[nodiscard]] bool settled() const {
        return std::all_of(servers.begin(), servers.end(), [](const Server& server) {
            return !server.machine || server.cluster.has_value();
        });
    }
    [[nodiscard]] bool settle() {
        loss_percent = 0;
        for (int i = 0; i < 60000 && !settled(); ++i) something_happens();
        return settled();
    }
};

}  // namespace drover::membership
