// Helpers for TLS tests: real agents whose security settings can change between starts, a test CA,
// and an in-process peer that presents any certificate.
#pragma once

#include <gtest/gtest.h>

#include <deque>

#include "engine/schema/request.pb.h"
#include "io/transport/transport.hpp"
#include "tests/e2e/harness/machine.hpp"
#include "tests/io/certificates.hpp"
#include "tests/io/waiting.hpp"

namespace drover::agent::tls_setup {

using cluster::eventually;
using cluster::Machine;
using cluster::tls_block;
using cluster::without_container_runtimes;

inline const std::string server_name = "server.global.nomad", node_name = "client.global.nomad";
inline const std::string strict_rpc = "rpc = true\nverify_server_hostname = true\n";

inline testing::AssertionResult says(const std::string& text, const std::string& part) {
    if (text.contains(part)) return testing::AssertionSuccess();
    return testing::AssertionFailure() << "\"" << part << "\" is not in: " << text;
}
inline bool has_logged(const Machine& machine, const std::string& part) {
    return cluster::mentions(machine.logged(), part);
}

class Rig {
public:
    [[nodiscard]] std::string root() const { return root_.path().string(); }

    // add_server() and add_node() do not start the agent. All servers join the first agent.
    // Machine::amend() replaces `security`.
    Machine& add_server(const std::string& security, int expected = 1) {
        Machine& server = add(security);
        const std::string join = "\nretry_join = [\"" + machines_.front().serf() + "\"]";
        server.configure("server {\nenabled = true\nbootstrap_expect = " +
                         std::to_string(expected) + (expected == 1 ? "" : join) + "\n}\n");
        return server;
    }
    Machine& add_node(const std::string& security, const std::string& server) {
        Machine& node = add(security);
        node.configure(cluster::client_block({server}, without_container_runtimes) +
                       cluster::raw_exec_block);
        return node;
    }

    struct CliResult {
        int code{};
        std::string output;
    };
    // Runs a CLI command in root(). `variables` are NAME=value entries for its environment.
    [[nodiscard]] CliResult type(const std::vector<std::string>& arguments,
                                 const std::vector<std::string>& variables = {}) const {
        std::vector<std::string> command{"/usr/bin/env", "-C", root()};
        command.insert(command.end(), variables.begin(), variables.end());
        command.emplace_back(DROVER_PROGRAM);
        command.insert(command.end(), arguments.begin(), arguments.end());
        CliResult typed;
        typed.code = cluster::run(command, root_.path(), typed.output);
        return typed;
    }

    const io::TestAuthority authority;

private:
    Machine& add(const std::string& security) {
        machines_.emplace_back("agent-" + std::to_string(machines_.size() + 1), root_.path())
            .amend(security);
        return machines_.back();
    }

    cluster::ScratchFolder root_;
    std::deque<Machine> machines_;
};

// An in-process peer that speaks the agents' RPC protocol.
class TestPeer {
public:
    // `address` is the address that the peer advertises. A node advertises an empty address.
    explicit TestPeer(const std::optional<io::CredentialFiles>& files,
                      const std::string& address = "",
                      const std::function<void(io::TransportOptions&)>& adjust = {}) {
        io::TransportOptions options;
        options.self = {io::Lane::general, "", "global", id, address, "0.3.0", 1, 1};
        if (files) options.tls = io::TransportTls{*io::Credentials::load(*files), false, {}};
        if (adjust) adjust(options);
        io::TransportHandlers handlers;
        handlers.on_peer = [this](const io::PeerEvent& event) {
            if (const auto* failed = std::get_if<io::DialFailed>(&event))
                failures.add(failed->reason);
            if (const auto* come = std::get_if<io::PeerConnected>(&event))
                proofs.add(come->peer.proof);
        };
        handlers.on_request = [this](const io::Peer&, std::string bytes, const io::Responder&) {
            requests.add(std::move(bytes));
        };
        handlers.on_stream = [this](const io::Peer&, std::string opening, const io::Stream&) {
            openings.add(std::move(opening));
        };
        transport = *io::Transport::start(std::move(options), std::move(handlers));
    }

    // Sends a request, and returns "answered" or the reason for the failure.
    std::string ask(const std::string& address) const {
        schema::Request request;
        request.mutable_query()->mutable_members();
        const auto heard = std::make_shared<io::Collected<std::string>>();
        transport->request(io::Address{address}, request.SerializeAsString(),
                           std::chrono::seconds{15}, [heard](const io::RequestOutcome& outcome) {
                               heard->add(outcome ? "answered" : outcome.error().reason);
                           });
        return heard->wait_for_count(1) ? heard->values().front() : "no outcome";
    }

    static constexpr const char* id = "0190a5c1-7d2e-7abc-8def-0123456789ab";
    io::Collected<std::string> failures, requests, openings, proofs;
    std::unique_ptr<io::Transport> transport;
};

}  // namespace drover::agent::tls_setup
