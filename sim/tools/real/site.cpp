#include "sim/tools/real/site.hpp"

#include <fcntl.h>
#include <sched.h>
#include <spawn.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "engine/base/ensure.hpp"
#include "engine/views/causes/words.hpp"
#include "io/http/http_client.hpp"

namespace drover::sim {
namespace {

// No text of a scenario gets into a script. `$m` is the machine's number.
void run_script(const std::string& script, std::uint32_t machine = 0) {
    if (std::system(("set -e; m=" + std::to_string(machine) + "; " + script).c_str()) != 0)
        throw std::runtime_error{"this command failed; are iproute2 and nftables installed? " +
                                 script};
}

}  // namespace

Result<void> leave_host_namespaces() {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::unshare(CLONE_NEWNET | CLONE_NEWNS | CLONE_NEWPID) == 0 &&
        ::mount("", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0)
        return {};
    return fail(Errc::permission_denied, std::string{"namespaces cannot be created: "} +
                                             std::strerror(errno) + "; run --real as root");
}

Site::Site(std::string program, std::string log_dir, std::size_t machines)
    : program_{std::move(program)},
      log_dir_{log_dir.empty() ? "/run" : std::move(log_dir)},
      machines_(machines) {
    ENSURE(::getpid() == 1);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::clearenv();  // the user's tokens, addresses and proxies are not for these agents
    ::setenv("PATH", "/usr/sbin:/usr/bin:/sbin:/bin", 1);
    run_script(
        "mount -n -t proc proc /proc; mount -n -t tmpfs tmpfs /run; ip link set lo up; "
        "ip link add switch up type bridge; ip address add 10.0.0.254/24 dev switch");
    for (std::uint32_t machine = 0; machine < machines; ++machine) {
        run_script(
            "ip netns add m$m; ip link add port$m up master switch type veth peer name eth0 "
            "netns m$m; ip -n m$m link set lo up; ip -n m$m link set eth0 up; "
            "ip -n m$m address add " +
                address(machine) + "/24 dev eth0",
            machine);
        std::filesystem::create_directories(data_dir(machine));
    }
}

std::string Site::address(std::uint32_t machine) { return "10.0.0." + std::to_string(machine + 1); }
std::string Site::data_dir(std::uint32_t machine) { return "/run/m" + std::to_string(machine); }

void Site::start(std::uint32_t machine, const std::string& name, const schema::JsonValue& config) {
    Machine& own = machines_[machine];
    if (std::exchange(own.is_lost, false)) run_script("ip link set port$m up", machine);
    const std::string file = data_dir(machine) + ".json", log = log_dir_ + "/" + name + ".log";
    std::ofstream{file} << schema::print_json(config);
    std::vector<std::string> words{"ip",     "netns", "exec",    "m" + std::to_string(machine),
                                   program_, "agent", "-config", file};
    std::vector<char*> arguments;
    for (std::string& word : words) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    posix_spawn_file_actions_t files;
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, log.c_str(),
                                     O_WRONLY | O_CREAT | O_APPEND, 0600);
    posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO);
    const int error = ::posix_spawnp(&own.pid, "ip", &files, nullptr, arguments.data(), environ);
    posix_spawn_file_actions_destroy(&files);
    if (error != 0) throw std::runtime_error{name + " cannot be started: " + std::strerror(error)};
}

void Site::signal(std::uint32_t machine, int number) {
    Machine& own = machines_[machine];
    if (own.pid == 0) return;
    ::kill(own.pid, number);
    own.is_paused = number == SIGSTOP;
    if (number == SIGKILL) ::waitpid(std::exchange(own.pid, 0), nullptr, 0);
}

void Site::lose(std::uint32_t machine) {
    run_script("ip link set port$m down", machine);
    signal(machine, SIGKILL);
    run_script("for s in STOP KILL; do kill -$s $(ip netns pids m$m) 2>/dev/null || :; done",
               machine);
    machines_[machine].is_lost = true;
}

void Site::drop_from(std::uint32_t machine, const std::set<std::uint32_t>& senders) {
    if (std::exchange(machines_[machine].dropped, senders) == senders) return;
    std::string rules = "flush ruleset";
    if (!senders.empty()) {
        rules +=
            "; add table ip t; add chain ip t c { type filter hook input priority 0; }; "
            "add rule ip t c ip saddr { " +
            views::listed(senders, address) + " } drop";
    }
    run_script("ip netns exec m$m nft '" + rules + "'", machine);
}

std::optional<std::uint32_t> Site::reap() {
    int status = 0;
    for (pid_t pid = 0; (pid = ::waitpid(-1, &status, WNOHANG)) > 0;) {
        const auto agent = std::ranges::find(machines_, pid, &Machine::pid);
        if (agent == machines_.end()) continue;
        agent->pid = 0;
        if (WIFSIGNALED(status) && WTERMSIG(status) != SIGTERM) return agent - machines_.begin();
    }
    return std::nullopt;
}

io::HttpResponse Site::call(std::uint32_t machine, const HttpCall& request) const {
    const io::HttpResponse no_answer{0, {}, {}};
    if (!runs(machine) || machines_[machine].is_paused) return no_answer;
    io::HttpClientOptions options;
    options.address = "http://" + address(machine) + ":4646";
    options.connect_timeout = options.silence_timeout = std::chrono::seconds{1};
    const std::string body = request.method == "PUT" ? schema::print_json(request.body) : "";
    return io::HttpClient::create(options)
        .value()
        ->request(request.method, request.path, body)
        .value_or(no_answer);
}

}  // namespace drover::sim
