// A whole agent in this process, server and client in one, for tests of what it answers over HTTP.
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <thread>

#include "agent/daemon/agent.hpp"
#include "agent/log/log.hpp"
#include "engine/schema/json_value.hpp"
#include "io/http/http_client.hpp"
#include "tests/agent/ports.hpp"
#include "tests/agent/support.hpp"

namespace drover::agent {

inline std::string text_at(const schema::JsonValue& json, const std::string& name) {
    const auto* const found = json.find(name);
    return found != nullptr && found->text() != nullptr ? *found->text() : std::string{};
}

class DevAgent {
public:
    // `change` edits the configuration of a dev agent before the start.
    explicit DevAgent(const std::function<void(Config&)>& change = {}) {
        configure_log(LogLevel::error, false);
        Config config = dev_config();
        config.ports = {ports_.at(0), ports_.at(1), ports_.at(2)};
        if (change) change(config);
        auto started = Agent::start(std::move(config), [](const std::string& reason) {
            ADD_FAILURE() << "the agent halted: " << reason;
        });
        if (!started) throw std::runtime_error{started.error().message};
        agent_ = std::move(*started);
        io::HttpClientOptions options;
        options.address = "http://" + agent_->http_address();
        options.silence_timeout = cluster::patience;
        client_ = std::move(*io::HttpClient::create(options));
    }

    io::HttpResponse send(const std::string& method, const std::string& target,
                          const std::string& body = {}, const std::string& token = {}) {
        io::HttpFields headers;
        if (!token.empty()) headers.emplace_back("X-Nomad-Token", token);
        auto response = client_->request(method, target, body, headers);
        if (!response) throw std::runtime_error{target + ": " + response.error().message};
        return std::move(*response);
    }
    schema::JsonValue get(const std::string& target) {
        const auto response = send("GET", target);
        EXPECT_EQ(response.status, 200U) << target << ": " << response.body;
        auto json = schema::parse_json(response.body);
        EXPECT_TRUE(json) << target << ": " << response.body;
        return json ? std::move(*json) : schema::JsonValue{};
    }
    // Asks until the answer is as wanted; false when it never is.
    template <class Wanted>
    bool await(const std::string& target, Wanted wanted) {
        return cluster::eventually([&] {
            const auto response = send("GET", target);
            const auto json = schema::parse_json(response.body);
            return response.status == 200 && json && wanted(*json);
        });
    }
    // Its node takes tasks.
    bool await_node() {
        return await("/v1/nodes", [](const schema::JsonValue& nodes) {
            return nodes.array() != nullptr && !nodes.array()->empty() &&
                   text_at(nodes.array()->front(), "Status") == "ready";
        });
    }
    // Registers the agent's only job. Returns the ID of its allocation once that is running.
    std::string run_job(const std::string& job) {
        EXPECT_TRUE(await_node());
        EXPECT_EQ(send("PUT", "/v1/jobs", job).status, 200U);
        std::string id;
        EXPECT_TRUE(await("/v1/allocations", [&](const schema::JsonValue& list) {
            if (list.array()->empty()) return false;
            id = text_at(list.array()->front(), "ID");
            return text_at(list.array()->front(), "ClientStatus") == "running";
        }));
        return id;
    }
    [[nodiscard]] std::string address() const { return agent_->http_address(); }
    [[nodiscard]] const Config& config() const { return agent_->config(); }

private:
    cluster::Ports ports_{3};
    std::unique_ptr<Agent> agent_;
    std::unique_ptr<io::HttpClient> client_;
};

}  // namespace drover::agent
