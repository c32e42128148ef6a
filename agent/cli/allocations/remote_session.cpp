#include "agent/cli/allocations/remote_session.hpp"

#include <condition_variable>
#include <mutex>
#include <thread>

#include "agent/cli/command.hpp"
#include "agent/cli/terminal.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/base64.hpp"
#include "engine/schema/json/json_text.hpp"
#include "io/os/terminal.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr std::uint16_t normal_end = 1000;

class Session {
public:
    explicit Session(const SessionOptions& options)
        : options_{options},
          escapes_{options.tty && os::is_terminal(STDIN_FILENO) ? options.escape : std::nullopt} {}

    int run(ApiClient& api, const std::string& path, const Parameters& parameters) {
        auto opened = or_fail(
            api.web_socket(
                path, parameters,
                {[this](std::string message) { tell([&] { message_ = std::move(message); }); },
                 [this] { tell([&] { has_room_ = true; }); },
                 [this](io::WebSocketEnd end) { tell([&] { end_ = std::move(end); }); }}),
            "Failed to run the command");
        socket_ = &opened->socket();
        os::InputWatch watch{options_.tty};
        auto raw = options_.tty ? os::enter_raw_mode() : nullptr;
        std::thread input{[&] { send_input(watch); }};
        listen();
        watch.stop();
        changed_.notify_all();
        input.join();
        opened.reset();
        raw.reset();
        return verdict(api.address());
    }

private:
    template <class Change>
    void tell(Change change) {
        {
            const std::lock_guard lock{mutex_};
            change();
        }
        changed_.notify_all();
    }

    // ---- output, on the calling thread

    void listen() {
        socket_->next();
        std::unique_lock lock{mutex_};
        while (true) {
            changed_.wait(lock, [this] { return message_ || end_ || left_with_; });
            if (!message_) break;
            const std::string message = std::move(*message_);
            message_.reset();
            lock.unlock();
            if (const auto json = schema::parse_json(message)) show(*json);
            socket_->next();
            lock.lock();
        }
        is_over_ = true;
    }

    void show(const JsonValue& frame) {
        for (const auto& [name, descriptor] :
             {std::pair{"stdout", STDOUT_FILENO}, std::pair{"stderr", STDERR_FILENO}}) {
            const auto bytes = base64_decoded(text(at(frame, name), "data"), LineBreaks::refused);
            if (bytes) os::write_output(descriptor, *bytes);
        }
        if (truth(frame, "exited"))
            exit_code_ = static_cast<int>(integer(at(frame, "result"), "exit_code"));
    }

    int verdict(const std::string& address) const {
        if (exit_code_) return *exit_code_;
        if (left_with_) return *left_with_;
        if (end_->code == normal_end) return report_error("The command ended without an exit code");
        if (end_->code != 1006) return report_error("Failed to run the command: " + end_->reason);
        return report_error("Lost the connection to " + address + " (" + end_->reason +
                            "); the command was terminated");
    }

    // ---- input, on its own thread

    void send_input(os::InputWatch& watch) {
        if (options_.tty) send_size();
        bool reads = options_.interactive;
        if (!reads) send_end();
        using Kind = os::InputWatch::Event::Kind;
        while (true) {
            const auto event = watch.next(reads);
            if (event.kind == Kind::stopped) return;
            if (event.kind == Kind::signalled)
                return tell([&] { left_with_ = 128 + event.signal; });
            if (event.kind == Kind::resized && options_.tty) send_size();
            if (event.kind == Kind::input) reads = send_some(event.bytes);
            if (event.kind != Kind::end_of_input) continue;
            send_end();
            reads = false;
        }
    }

    // Returns false after the escape sequence.
    bool send_some(const std::string& typed) {
        const auto bytes = escapes_.pass(typed);
        if (!bytes) {
            tell([this] { left_with_ = 1; });
            return false;
        }
        if (!bytes->empty()) send("{\"stdin\":{\"data\":\"" + base64_encoded(*bytes) + "\"}}");
        return true;
    }

    void send_end() { send(R"({"stdin":{"close":true}})"); }
    void send_size() {
        const auto size = os::terminal_size();
        if (!size) return;
        send("{\"tty_size\":{\"height\":" + std::to_string(size->rows) +
             ",\"width\":" + std::to_string(size->columns) + "}}");
    }

    // Sends a message, and blocks while the socket's send buffer is full.
    void send(const std::string& message) {
        std::unique_lock lock{mutex_};
        while (!is_over_) {
            has_room_ = false;
            const auto written = socket_->write(message);
            if (written || written.error().code != Errc::overloaded) return;
            changed_.wait(lock, [this] { return has_room_ || is_over_; });
        }
    }

    const SessionOptions options_;
    Escapes escapes_;
    const io::WebSocket* socket_ = nullptr;
    std::mutex mutex_;  // guards the members below
    std::condition_variable changed_;
    std::optional<std::string> message_;
    std::optional<io::WebSocketEnd> end_;
    std::optional<int> left_with_;  // the exit code if the user has ended the session
    std::optional<int> exit_code_;
    bool has_room_ = false;
    bool is_over_ = false;
};

}  // namespace

const std::vector<FlagSpec>& session_flags() {
    static const std::vector<FlagSpec> flags{
        {"i", false, "forward standard input to the command (default true)"},
        {"t", false, "allocate a pseudo-terminal (default: true when run from a terminal)"},
        {"e", true,
         "escape character (default ~), or \"none\" to disable it; type it and a dot at the start "
         "of a line to end the session"}};
    return flags;
}

SessionOptions session_options(const Flags& flags) {
    SessionOptions options;
    options.interactive = flags.on("i", true);
    const bool at_terminal = os::is_terminal(STDIN_FILENO) && os::is_terminal(STDOUT_FILENO);
    options.tty = flags.on("t", options.interactive && at_terminal);
    const std::string* const escape = flags.value("e");
    if (escape == nullptr) {
        options.escape = '~';
    } else if (escape->size() == 1) {
        options.escape = escape->front();
    } else if (*escape != "none") {
        throw CommandError{"-e takes one character or none, not \"" + *escape + "\""};
    }
    return options;
}

int run_session(ApiClient& api, const std::string& path, Parameters parameters,
                const SessionOptions& options) {
    parameters.emplace_back("tty", options.tty ? "true" : "false");
    return Session{options}.run(api, path, parameters);
}

}  // namespace drover::agent::cli
