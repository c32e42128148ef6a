#include "drivers/shared/container/container_watch.hpp"

#include <poll.h>

#include <csignal>
#include <future>

#include "io/os/files/posix.hpp"
#include "io/os/processes/signals.hpp"

namespace drover::drivers {
namespace {

constexpr Duration pause_before_retry = std::chrono::seconds{1};
constexpr Duration pause_before_wait = std::chrono::milliseconds{100};
constexpr Duration pause_for_memory = std::chrono::milliseconds{50};
constexpr Duration pause_between_kills = std::chrono::seconds{5};
// How long to wait for the runtime to close the log stream of an exited container.
constexpr Duration output_timeout = std::chrono::seconds{5};
constexpr Duration request_timeout = std::chrono::seconds{60};
constexpr Duration cores_interval = std::chrono::seconds{1};

}  // namespace

std::string signal_parameter(int number) {
    const std::string name = signal_name(number);
    return name.starts_with("SIG") ? name : std::to_string(number);
}

bool has_ended(const ConfigValue& container) {
    const std::string status = text_in(container, {"State", "Status"});
    return status == "exited" || status == "dead" || status == "stopped";
}

TaskExit exit_of(const ConfigValue& container) {
    TaskExit exit;
    exit.exit_code = static_cast<int>(number_in(container, {"State", "ExitCode"}));
    // The runtime also sets OOMKilled if only a child process was killed and the task succeeded.
    exit.oom_killed = exit.exit_code != 0 && bool_in(container, {"State", "OOMKilled"});
    exit.error = text_in(container, {"State", "Error"});
    exit.finished_at = parse_time(text_in(container, {"State", "FinishedAt"})).value_or(wall_now());
    return exit;
}

ContainerWatch::ContainerWatch(RuntimeClient& client, const std::string& container,
                               std::string wait_path, std::unique_ptr<LogCopier> logs, Host host,
                               OnEnd on_end)
    : client_{client},
      path_{"/containers/" + container},
      wait_path_{std::move(wait_path)},
      logs_{std::move(logs)},
      host_{std::move(host)},
      on_end_{std::move(on_end)} {
    if (!logs_ || !host_.follow_drops_lines || host_.process.id.pid == 0) return;
    if (auto watched = watch_process(host_.process.id)) process_exit_ = std::move(*watched);
}

void ContainerWatch::begin() {
    client_.post([self = shared_from_this()] {
        self->wait();
        if (self->host_.cores) self->apply_cores();
        if (self->logs_) self->copy_output();
    });
}

void ContainerWatch::forget() {
    auto done = std::make_shared<std::promise<void>>();
    const auto forgotten = done->get_future();
    client_.post([self = shared_from_this(), done = std::move(done)] {
        self->over_ = true;
        self->logs_.reset();
        self->client_.cancel(self->output_request_);
        done->set_value();
    });
    forgotten.wait();  // also returns if the loop stops
}

void ContainerWatch::ask(HttpRequest request, std::function<void(const Result<HttpReply>&)> then) {
    client_.start(std::move(request), {},
                  [self = shared_from_this(), then = std::move(then)](Result<HttpReply> reply) {
                      if (!self->over_) then(reply);
                  });
}

void ContainerWatch::later(Duration delay, Step step) {
    client_.after(delay, [self = shared_from_this(), step] {
        if (!self->over_) (*self.*step)();
    });
}

void ContainerWatch::apply_cores() {
    host_.cores->apply();
    later(cores_interval, &ContainerWatch::apply_cores);
}

// ---- Waiting for the container to exit

void ContainerWatch::wait() {
    ask({.method = "POST", .path = wait_path_}, [this](const Result<HttpReply>& reply) {
        // Do not trust the wait response: inspect the container to learn its real state.
        if (reply && reply->status < 300) {
            inspect();
        } else {
            later(pause_before_retry, &ContainerWatch::inspect);
        }
    });
}

void ContainerWatch::inspect() {
    ask({.path = path_ + "/json", .timeout = request_timeout},
        [this](const Result<HttpReply>& reply) {
            const auto container = parse_reply(reply);
            if (container && has_ended(*container)) {
                ended(exit_of(*container));
            } else if (container) {  // the runtime restarted and the container kept running
                later(pause_before_wait, &ContainerWatch::wait);
            } else if (container.error().code == Errc::not_found) {
                TaskExit exit;
                exit.error = "somebody has removed the container; how the task ended is unknown";
                exit.finished_at = wall_now();
                ended(std::move(exit));
            } else {  // the runtime is down or starting
                on_no_answer(container.error());
            }
        });
}

// A restarted runtime still knows the exit code, so wait up to exit_timeout for it to return.
void ContainerWatch::on_no_answer(const Error& error) {
    const auto now = std::chrono::steady_clock::now();
    if (!gives_up_at_ && host_.process.has_ended()) gives_up_at_ = now + host_.exit_timeout;
    if (!gives_up_at_ || now < *gives_up_at_) {
        return later(pause_before_retry, &ContainerWatch::inspect);
    }
    TaskExit exit;
    exit.error = "the container has ended, and its exit code is unknown: " + error.message;
    exit.finished_at = wall_now();
    ended(std::move(exit));
}

void ContainerWatch::ended(TaskExit exit) {
    exit_ = std::move(exit);
    if (!logs_ || !has_output_) {
        report();
    } else if (output_request_ == 0) {
        read_rest();
    } else {
        later(output_timeout, &ContainerWatch::read_rest);
    }
}

void ContainerWatch::report() {
    const bool was_killed = exit_->exit_code == 128 + SIGKILL && !exit_->oom_killed;
    if (host_.memory && was_killed) return later(pause_for_memory, &ContainerWatch::check_oom);
    over_ = true;
    logs_.reset();
    if (on_end_) on_end_(std::move(*exit_));
    on_end_ = nullptr;
}

void ContainerWatch::check_oom() {
    exit_->oom_killed = host_.memory->was_oom_killed();
    host_.memory.reset();
    report();
}

// ---- Copying the container's output

// Podman randomly drops lines from a followed log stream once the container has exited. The stream
// is therefore trusted only while the process runs, and plain requests read the rest.
bool ContainerWatch::can_follow() const {
    if (!host_.follow_drops_lines) return true;
    pollfd exited{process_exit_.get(), POLLIN, 0};
    return process_exit_.valid() && ::poll(&exited, 1, 0) == 0;
}

void ContainerWatch::copy_output() {
    if (!exit_) read_output(can_follow(), &ContainerWatch::output_ended);
}

// Docker scans its whole log to find a timestamp, so try the last 1000 lines first.
void ContainerWatch::read_output(bool follow, Step then, bool may_tail) {
    const bool is_tail = may_tail && !host_.follow_drops_lines && logs_->has_position();
    const std::string since = std::to_string(logs_->begin_stream(is_tail));
    const std::uint64_t stream = ++streams_;
    output_request_ = client_.start(
        {.path = host_.logs_api + path_ + "/logs?stdout=1&stderr=1&timestamps=1&since=" + since +
                 (is_tail ? "&tail=1000" : "") + (follow ? "&follow=1" : ""),
         .timeout = follow ? Duration{} : request_timeout},
        [self = shared_from_this(), stream, follow, then](std::string_view bytes) {
            if (self->over_ || stream != self->streams_) return;
            const bool is_sound = !follow || self->can_follow();
            if (is_sound) self->logs_->receive(bytes);
            if (is_sound && !self->logs_->is_tail_too_short()) return;
            self->client_.cancel(self->output_request_);
            self->end_output(follow, then);
        },
        [self = shared_from_this(), stream, follow, then](const Result<HttpReply>& reply) {
            if (self->over_ || stream != self->streams_) return;
            // Some logging drivers do not support reading.
            if (reply && reply->status >= 400 && reply->body.contains("reading")) {
                self->has_output_ = false;
            }
            self->end_output(follow, then);
        });
}

void ContainerWatch::end_output(bool follow, Step then) {
    ++streams_;
    logs_->end_stream();
    output_request_ = 0;
    if (logs_->is_tail_too_short()) return read_output(follow, then, false);
    (this->*then)();
}

void ContainerWatch::output_ended() {
    if (exit_) {
        read_rest();
    } else if (has_output_) {  // the container or the runtime is exiting
        later(pause_before_retry, &ContainerWatch::copy_output);
    }
}

// Reads the log once more, because a runtime may close the stream before sending the last lines.
void ContainerWatch::read_rest() {
    if (rest_is_read_) return;
    rest_is_read_ = true;
    if (output_request_ != 0) client_.cancel(output_request_);
    read_output(false, &ContainerWatch::report);
}

// ---- Stopping the container

void ContainerWatch::stop(const std::string& signal, Duration timeout) {
    client_.post([self = shared_from_this(), signal, timeout] {
        if (self->over_) return;
        self->stop_signal_ = signal;
        signal.empty() ? self->find_signal() : self->send_signal();
        self->later(timeout, &ContainerWatch::kill);
    });
}

void ContainerWatch::find_signal() {
    if (exit_) return;
    ask({.path = path_ + "/json", .timeout = request_timeout},
        [this](const Result<HttpReply>& reply) {
            const auto container = parse_reply(reply);
            if (!container) return later(pause_before_retry, &ContainerWatch::find_signal);
            std::string named = text_in(*container, {"Config", "StopSignal"});
            if (named.empty()) {  // some Podman versions return a number
                named = std::to_string(number_in(*container, {"Config", "StopSignal"}));
            }
            stop_signal_ = signal_parameter(stop_signal(named, SIGTERM));
            send_signal();
        });
}

void ContainerWatch::send_signal() {
    if (exit_ || stop_signal_.empty()) return;
    ask({.method = "POST",
         .path = path_ + "/kill?signal=" + stop_signal_,
         .timeout = request_timeout},
        [this](const Result<HttpReply>& reply) {
            if (!reply) later(pause_before_retry, &ContainerWatch::send_signal);
        });
}

void ContainerWatch::kill() {
    if (exit_) return;
    stop_signal_.clear();
    ask({.method = "POST", .path = path_ + "/kill?signal=SIGKILL", .timeout = request_timeout},
        [](const Result<HttpReply>&) {});
    later(pause_between_kills, &ContainerWatch::kill);
}

}  // namespace drover::drivers
