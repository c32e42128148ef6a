#include "tests/e2e/harness/machine.hpp"

#include <gtest/gtest.h>
#include <signal.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <stdexcept>
#include <utility>

#include "tests/e2e/harness/site.hpp"

namespace drover::agent::cluster {

namespace fs = std::filesystem;

constexpr std::uint16_t default_http_port = 4646;

std::string tested_program() {
    const char* const other = std::getenv("DROVER_PROGRAM");
    return other != nullptr ? other : DROVER_PROGRAM;
}

Machine::Machine(std::string name, const fs::path& root, const std::string& settings,
                 std::vector<std::string> flags)
    : name_{std::move(name)},
      directory_{root / name_},
      ports_{std::in_place, std::uint16_t{3}},
      first_port_{ports_->first()},
      arguments_{"-config", (directory_ / "agent.hcl").string()} {
    fs::create_directories(directory_);
    configure(settings);
    arguments_.insert(arguments_.end(), flags.begin(), flags.end());
}

Machine::Machine(const hosts::Host& host, const fs::path& root, const std::string& settings,
                 std::vector<std::string> flags)
    : host_{&host},
      name_{host.name()},
      directory_{root / name_},
      first_port_{default_http_port},
      arguments_{"-data-dir=" + (directory_ / "data").string()} {
    fs::create_directories(directory_);
    if (!settings.empty()) {
        std::ofstream{directory_ / "agent.hcl"} << settings;
        arguments_.push_back("-config=" + (directory_ / "agent.hcl").string());
    }
    arguments_.insert(arguments_.end(), flags.begin(), flags.end());
}

Machine::~Machine() {
    kill();
    if (!::testing::Test::HasFailure()) return;
    constexpr std::size_t bytes_shown = 6000;
    const std::string all = logged();
    std::cout << "---- the end of what " << name_ << " logged\n"
              << all.substr(all.size() - std::min(all.size(), bytes_shown)) << "\n";
}

void Machine::configure(const std::string& settings) const {
    std::ofstream config{directory_ / "agent.hcl"};
    config << "name      = \"" << name_ << "\"\n"
           << "data_dir  = \"" << data().string() << "\"\n"
           << "bind_addr = \"127.0.0.1\"\n"
           << "log_level = \"DEBUG\"\n"
           << "ports {\n  http = " << first_port_ << "\n  rpc = " << first_port_ + 1
           << "\n  serf = " << first_port_ + 2 << "\n}\n"
           << settings;
}

void Machine::amend(const std::string& settings) {
    const fs::path file = directory_ / "amended.hcl";
    if (!fs::exists(file)) arguments_.push_back("-config=" + file.string());
    std::ofstream{file} << settings;
}

std::string Machine::endpoint(int offset) const {
    const auto port = static_cast<std::uint16_t>(first_port_ + offset);
    return host_ == nullptr ? "127.0.0.1:" + std::to_string(port) : host_->endpoint(port);
}

void Machine::record_flights(const std::string& public_pem) {
    std::ofstream{directory_ / "recorder.pub"} << public_pem;
    std::ofstream{directory_ / "recorder.hcl"}
        << "flight_recorder {\npublic_key_file = " << directory_ / "recorder.pub"
        << "\ndir = " << directory_ / "recordings"
        << "\nmax_files = 10000\nmax_bytes = 10000000000\n}\n";
    arguments_.push_back("-config=" + (directory_ / "recorder.hcl").string());
}

void Machine::start(const std::string& program) {
    std::vector<std::string> command{program, "agent"};
    command.insert(command.end(), arguments_.begin(), arguments_.end());
    process_ = std::make_unique<Process>(command, log(), host_);
}

void Machine::restart(const std::string& program) {
    if (runs()) {
        EXPECT_EQ(stop(), 0) << name_ << " does not stop in order";
    }
    start(program);
}

bool Machine::boot() {
    if (runs() && stop() != 0) return false;
    fs::remove(log());
    start();
    return eventually([&] { return !runs() || mentions(logged(), "agent started"); }) && runs();
}

bool Machine::await_log(const std::string& part) const {
    return eventually([&] { return mentions(logged(), part); });
}

std::string Machine::write(const std::string& name, const std::string& content) const {
    std::ofstream{directory_ / name, std::ios::binary} << content;
    return directory_ / name;
}

bool Machine::await_leader() const {
    return eventually([&] { return !text(get("/v1/status/leader"), {}).empty(); });
}

bool Machine::wait_until_ready(std::size_t nodes) const {
    const auto is_ready = [](const Json& node) { return text(node, {"Status"}) == "ready"; };
    return eventually([&] {
        const Json list = get("/v1/nodes");
        return !list.is_null() &&
               std::cmp_equal(std::ranges::count_if(items(list), is_ready), nodes);
    });
}

void Machine::ask_to_stop() const { process_->signal(SIGTERM); }

std::optional<int> Machine::wait_for_end() {
    if (!eventually([&] { return !runs(); })) return std::nullopt;
    return process_->exit_code();
}

std::optional<int> Machine::stop() {
    ask_to_stop();
    return wait_for_end();
}

int Machine::command(std::vector<std::string> arguments, std::string& output,
                     const std::string& program) const {
    if (host_ == nullptr) arguments.push_back("-address=" + url());
    return offline(std::move(arguments), output, program);
}

int Machine::offline(std::vector<std::string> arguments, std::string& output,
                     const std::string& program) const {
    arguments.insert(arguments.begin(), program);
    return run(arguments, directory_, output, host_);
}

std::string Machine::cli(std::vector<std::string> arguments, int code, int words) const {
    arguments.insert(arguments.begin() + words, {"-address=" + url(), "-token=" + token});
    std::string output;
    EXPECT_EQ(offline(std::move(arguments), output), code) << output;
    return output;
}

void Machine::run_job(const std::string& hcl) const {
    cli({"job", "run", "-detach", write("job.hcl", hcl)});
}

bool Machine::has_process(pid_t number) const {
    const fs::path process = "/proc/" + std::to_string(number);
    return fs::exists(host_ == nullptr ? process : host_->first_process().host_path(process));
}

void Machine::kill() { process_.reset(); }

std::size_t Machine::memory_kib(const std::string& field) const {
    const std::string status = content_of("/proc/" + std::to_string(pid()) + "/status");
    return std::stoul(status.substr(status.find(field + ":")).substr(field.size() + 1));
}

std::ptrdiff_t Machine::thread_count() const {
    return std::distance(fs::directory_iterator{"/proc/" + std::to_string(pid()) + "/task"}, {});
}

double Machine::cpu_seconds() const {
    clockid_t clock{};
    timespec used{};
    if (::clock_getcpuclockid(pid(), &clock) != 0 || ::clock_gettime(clock, &used) != 0)
        throw std::runtime_error{name_ + " has ended"};
    return static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
}

std::unique_ptr<io::HttpClient> Machine::connect(const std::string& as) const {
    io::HttpClientOptions options;
    options.address = url();
    options.silence_timeout = patience;
    if (https) options.https.files = *https;
    if (const std::string& secret = as.empty() ? token : as; !secret.empty())
        options.headers.emplace_back("X-Nomad-Token", secret);
    auto client = io::HttpClient::create(std::move(options));
    if (!client) throw std::runtime_error{client.error().message};
    return std::move(*client);
}

io::HttpResponse Machine::send(const std::string& method, const std::string& target,
                               const std::string& body, const std::string& as) const {
    auto response = connect(as)->request(method, target, body);
    return response ? std::move(*response) : io::HttpResponse{0, {}, {}};
}

Json Machine::get(const std::string& target) const {
    const io::HttpResponse response = send("GET", target);
    return response.status == 200 ? schema::parse_json(response.body).value_or(Json{}) : Json{};
}

Json Machine::json(const std::string& method, const std::string& target,
                   const std::string& body) const {
    const io::HttpResponse response = send(method, target, body);
    EXPECT_EQ(response.status, 200U) << target << ": " << response.body;
    return schema::parse_json(response.body).value_or(Json{});
}

Json::Array Machine::allocations(const std::string& job) const {
    return items(get("/v1/job/" + job + "/allocations"));
}

Json Machine::first_allocation(const std::string& job) const {
    const Json::Array all = allocations(job);
    return all.empty() ? Json{} : all.front();
}

bool Machine::await_allocations(const std::string& job, int count, const std::string& part) const {
    const auto has_part = [&](const Json& one) { return mentions(schema::print_json(one), part); };
    return eventually([&] {
        pause_for(std::chrono::milliseconds{100});
        return std::ranges::count_if(allocations(job), has_part) == count;
    });
}

bool Machine::try_bootstrap() {
    const io::HttpResponse response = send("PUT", "/v1/acl/bootstrap");
    if (response.status != 200) return false;
    token = text(schema::parse_json(response.body).value(), {"SecretID"});
    return true;
}

void Machine::bootstrap() { token = text(json("PUT", "/v1/acl/bootstrap"), {"SecretID"}); }

}  // namespace drover::agent::cluster
