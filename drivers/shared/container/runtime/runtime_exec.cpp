#include "drivers/shared/container/runtime/runtime_exec.hpp"

#include <csignal>

#include "drivers/shared/container/runtime/frames.hpp"
#include "engine/base/text.hpp"
#include "io/os/processes/process.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t head_size_max = 64U << 10U;

// Verifies the PID, because a runtime behind a TCP port may report PIDs of another namespace.
bool runs_in(const std::string& container, pid_t pid) {
    const auto groups = read_file("/proc/" + std::to_string(pid) + "/cgroup", 65536);
    return groups && !container.empty() && groups->contains(container);
}

}  // namespace

RuntimeExec::RuntimeExec(RuntimeApi& engine, std::string id, bool has_terminal,
                         ExecReceiver receiver)
    : runtime_{engine},
      path_{"/exec/" + std::move(id)},
      has_terminal_{has_terminal},
      receiver_{std::move(receiver)} {}

Result<std::unique_ptr<ExecSession>> RuntimeExec::start(RuntimeApi& engine,
                                                        const std::string& container,
                                                        const ExecCommand& command,
                                                        ExecReceiver receiver) {
    const ConfigValue::List arguments{command.arguments.begin(), command.arguments.end()};
    const auto made = engine.post("/containers/" + container + "/exec",
                                  ConfigValue::Object{{"AttachStdin", true},
                                                      {"AttachStdout", true},
                                                      {"AttachStderr", true},
                                                      {"Tty", command.tty},
                                                      {"Cmd", arguments}});
    if (!made && made.error().code == Errc::conflict) {
        return fail(Errc::not_found, "the task has ended");
    }
    if (!made) return tl::unexpected{made.error()};
    std::unique_ptr<RuntimeExec> session{
        new RuntimeExec{engine, text_in(*made, {"Id"}), command.tty, std::move(receiver)}};
    if (auto connected = session->connect(); !connected) {
        session->over_ = true;
        return tl::unexpected{connected.error()};
    }
    return session;
}

// Sends the start request and reads the response headers. Everything after them is command output.
Result<void> RuntimeExec::connect() {
    if (auto opened = connection_.open(runtime_.client().address()); !opened) return opened;
    const std::string body =
        to_json(ConfigValue::Object{{"Detach", false}, {"Tty", has_terminal_}});
    const std::string request = "POST " + runtime_.client().path_prefix() + path_ +
                                "/start HTTP/1.1\r\nHost: engine\r\nConnection: Upgrade\r\n"
                                "Upgrade: tcp\r\nContent-Type: application/json\r\n"
                                "Content-Length: " +
                                std::to_string(body.size()) + "\r\n\r\n" + body;
    std::string answer;
    std::size_t head_end = std::string::npos;
    bool open = connection_.send(request);
    while (open && head_end == std::string::npos && answer.size() < head_size_max) {
        open = connection_.receive(answer);
        head_end = answer.find("\r\n\r\n");
    }
    const bool accepted = answer.starts_with("HTTP/1.1 101") || answer.starts_with("HTTP/1.1 200");
    if (head_end == std::string::npos || !accepted) {
        return fail(Errc::invalid_argument,
                    "the container engine refuses the command: " + clean_text(answer, 1000));
    }
    thread_ = std::thread{[this, begun = answer.substr(head_end + 4)] { run(begun); }};
    return {};
}

void RuntimeExec::run(std::string pending) {
    do {
        receive(pending);
    } while (!unwanted_ && connection_.receive(pending));
    if (!unwanted_) report_end();
}

void RuntimeExec::receive(std::string& pending) {
    if (has_terminal_) {
        if (!pending.empty()) receiver_.on_output(pending, false);
        pending.clear();
        return;
    }
    take_frames(pending, [this](std::string_view message, bool is_stderr) {
        if (!unwanted_) receiver_.on_output(message, is_stderr);
    });
}

void RuntimeExec::report_end() {
    // The output may end shortly before the runtime records the command's exit.
    for (int tries = 0; tries < 100 && !unwanted_; ++tries) {
        const auto state = runtime_.get(path_ + "/json");
        if (!state) {
            over_ = true;
            return receiver_.on_end(tl::unexpected{state.error()});
        }
        if (!bool_in(*state, {"Running"})) {
            over_ = true;
            return receiver_.on_end(static_cast<int>(number_in(*state, {"ExitCode"})));
        }
        std::this_thread::sleep_for(std::chrono::milliseconds{20});
    }
    // The command has closed its output but is still running.
    kill();
    over_ = true;
    if (!unwanted_) receiver_.on_end(128 + SIGKILL);
}

void RuntimeExec::write(std::string_view input) { (void)connection_.send(input); }

void RuntimeExec::interrupt() { connection_.close(); }

void RuntimeExec::close_input() { connection_.close_output(); }

void RuntimeExec::resize(int rows, int columns) {
    (void)runtime_.post(path_ + "/resize?h=" + std::to_string(rows) +
                        "&w=" + std::to_string(columns));
}

// The runtime's API cannot kill an exec command, so signal its host process directly.
void RuntimeExec::kill() {
    const auto state = runtime_.get(path_ + "/json");
    if (!state || !bool_in(*state, {"Running"})) return;
    const auto process = identify(static_cast<pid_t>(number_in(*state, {"Pid"})));
    if (!process) return;
    const bool by_socket = runtime_.client().address().host.empty();
    if (by_socket || runs_in(text_in(*state, {"ContainerID"}), process->pid))
        signal_process(*process, SIGKILL);
}

RuntimeExec::~RuntimeExec() {
    unwanted_ = true;
    if (!over_) kill();
    connection_.close();
    if (thread_.joinable()) thread_.join();
}

}  // namespace drover::drivers
