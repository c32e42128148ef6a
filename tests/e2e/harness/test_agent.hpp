// Runs one agent as a real process, with helpers to call its HTTP API and run CLI commands against
// it.
#pragma once

#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::cluster {

class ScratchFolder {
public:
    ScratchFolder() {
        std::string pattern =
            std::filesystem::temp_directory_path() / ("drover-secrets-" + std::string(6, 'X'));
        if (::mkdtemp(pattern.data()) == nullptr) throw std::runtime_error{pattern};
        path_ = pattern;
    }
    ~ScratchFolder() {
        kill_all_that_mention(path_);
        std::error_code ignored;
        std::filesystem::remove_all(path_, ignored);
    }
    ScratchFolder(const ScratchFolder&) = delete;
    ScratchFolder& operator=(const ScratchFolder&) = delete;

    [[nodiscard]] const std::filesystem::path& path() const { return path_; }
    std::string write(const std::string& name, const std::string& content) const {
        std::ofstream{path_ / name, std::ios::binary} << content;
        return path_ / name;
    }

private:
    std::filesystem::path path_;
};

inline std::string one_server(const std::string& settings = "") {
    return "server {\n enabled = true\n bootstrap_expect = 1\n" + settings + "\n}\n";
}

class TestAgent {
public:
    explicit TestAgent(const std::string& settings, const std::string& name = "one")
        : machine{name, folder.path(), ports_.first(), settings} {
        machine.start();
    }
    ~TestAgent() {
        if (::testing::Test::HasFailure()) std::cerr << log();
    }

    [[nodiscard]] bool await_leader() const {
        return eventually(
            [&] { return send("GET", "/v1/status/leader").body.size() > 2 && is_up(); });
    }
    [[nodiscard]] std::string log() const { return content_of(machine.log()); }
    [[nodiscard]] std::filesystem::path data() const { return machine.directory() / "data"; }

    // Returns status 0 if the agent does not respond.
    io::HttpResponse send(const std::string& method, const std::string& target,
                          const std::string& body = {}, const std::string& as = {}) const {
        io::HttpClientOptions options;
        options.address = machine.url();
        options.silence_timeout = std::chrono::seconds{60};
        if (const std::string& used = as.empty() ? token : as; !used.empty())
            options.headers.emplace_back("X-Nomad-Token", used);
        auto response = (*io::HttpClient::create(options))->request(method, target, body);
        return response ? std::move(*response) : io::HttpResponse{0, {}, {}};
    }
    Json json(const std::string& method, const std::string& target,
              const std::string& body = {}) const {
        const auto response = send(method, target, body);
        EXPECT_EQ(response.status, 200U) << target << ": " << response.body;
        return schema::parse_json(response.body).value_or(Json{});
    }
    // Runs a CLI command, expects the exit code `code`, and returns the output. -address and -token
    // are inserted after the first `words` arguments.
    std::string cli(std::vector<std::string> arguments, int code = 0, int words = 2) const {
        arguments.insert(arguments.begin() + words,
                         {"-address=" + machine.url(), "-token=" + token});
        std::string output;
        EXPECT_EQ(machine.offline(arguments, output), code) << output;
        return output;
    }
    void bootstrap() { token = text(json("PUT", "/v1/acl/bootstrap"), {"SecretID"}); }

    ScratchFolder folder;

private:
    [[nodiscard]] bool is_up() const { return send("GET", "/v1/status/leader").status == 200; }
    Ports ports_{3};

public:
    Machine machine;
    std::string token;
};

}  // namespace drover::agent::cluster
