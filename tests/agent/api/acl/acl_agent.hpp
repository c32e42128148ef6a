// An in-process server with ACLs enabled, and helpers that send requests to it with a token.
#pragma once

#include <filesystem>
#include <functional>

#include "agent/cli/text/text.hpp"
#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {

struct AclAnswer {
    unsigned status{};
    std::string body;
    std::string index;
    schema::JsonValue json;

    [[nodiscard]] std::string text(std::string_view name) const { return cli::text(json, name); }
    // Returns the status and the body, such as "400 invalid acl token".
    [[nodiscard]] std::string line() const { return std::to_string(status) + " " + body; }
};

class AclAgent {
public:
    // Waits only for a leader, like the harness of Nomad's API tests.
    explicit AclAgent(const std::function<void(Config&)>& change = {})
        : agent_{[&](Config& config) {
              config.client.enabled = false;
              config.security.acl.enabled = true;
              if (change) change(config);
          }} {
        EXPECT_TRUE(cluster::eventually([&] {
            const AclAnswer leader = send_as("", "GET", "/v1/status/leader");
            return leader.status == 200 && leader.body != "\"\"";
        }));
    }

    AclAnswer send_as(const std::string& secret, const std::string& method,
                      const std::string& target, const std::string& body = {}) {
        const io::HttpResponse response = agent_.send(method, target, body, secret);
        const std::string* const index = io::find_header(response.headers, "X-Nomad-Index");
        return {response.status, response.body, index == nullptr ? "" : *index,
                schema::parse_json(response.body).value_or(schema::JsonValue{})};
    }
    // Sends a request with the management token from bootstrap().
    AclAnswer send(const std::string& method, const std::string& target,
                   const std::string& body = {}) {
        return send_as(management_, method, target, body);
    }
    AclAnswer must(const std::string& method, const std::string& target,
                   const std::string& body = {}) {
        AclAnswer answer = send(method, target, body);
        EXPECT_EQ(answer.status, 200U) << method << " " << target << ": " << answer.body;
        return answer;
    }

    AclAnswer bootstrap() {
        AclAnswer token = must("PUT", "/v1/acl/bootstrap");
        management_ = token.text("SecretID");
        return token;
    }
    void put_policy(const std::string& name,
                    const std::string& rules = R"(namespace "default" { policy = "read" })") {
        must("PUT", "/v1/acl/policy/" + name,
             schema::print_json(schema::JsonValue::Object{{"Name", name}, {"Rules", rules}}));
    }

    [[nodiscard]] const std::string& management() const { return management_; }
    [[nodiscard]] std::string address() const { return "http://" + agent_.address(); }
    [[nodiscard]] std::filesystem::path server_dir() const { return agent_.config().server_dir(); }

private:
    DevAgent agent_;
    std::string management_;
};

}  // namespace drover::agent
