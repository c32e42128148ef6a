// Readings and commands that end when their caller loses a right. See access_checks.hpp.
#include <atomic>
#include <mutex>
#include <optional>
#include <utility>

#include "agent/streams/authorizer.hpp"

namespace drover::agent {
namespace {

// The reading and the watch have threads of their own, and the receiver expects one end.
class OneEnd {
public:
    explicit OneEnd(FileReceiver receiver) : receiver_{std::move(receiver)} {}

    Taken chunk(const FileChunk& piece) {
        const std::lock_guard lock{mutex_};
        return is_over_ ? Taken::never : receiver_.on_chunk(piece);
    }
    void end(std::optional<Error> error) {
        const std::lock_guard lock{mutex_};
        if (!std::exchange(is_over_, true)) receiver_.on_end(std::move(error));
    }
    void fall_silent() {
        const std::lock_guard lock{mutex_};
        is_over_ = true;
    }

private:
    const FileReceiver receiver_;
    std::mutex mutex_;
    bool is_over_{};
};

struct WatchedReading : Reading {
    ~WatchedReading() override { receiver->fall_silent(); }

    std::shared_ptr<OneEnd> receiver;
    std::unique_ptr<Reading> reading;
    AccessChecks::Watch watch;
};

class HeldCommand {
public:
    explicit HeldCommand(std::shared_ptr<RunningCommand> command) : command_{std::move(command)} {}

    std::shared_ptr<RunningCommand> get() {
        const std::lock_guard lock{mutex_};
        return command_;
    }
    // False where it was ended before.
    bool end() {
        std::shared_ptr<RunningCommand> ended;
        const std::lock_guard lock{mutex_};
        ended.swap(command_);
        return ended != nullptr;
    }

private:
    std::mutex mutex_;
    std::shared_ptr<RunningCommand> command_;
};

class WatchedCommand : public RunningCommand {
public:
    WatchedCommand(std::shared_ptr<HeldCommand> held, AccessChecks::Watch watch)
        : held_{std::move(held)}, watch_{std::move(watch)} {}
    ~WatchedCommand() override { held_->end(); }

    Result<void> write(const CommandInput& input) override {
        const auto command = held_->get();
        if (!command) return fail(Errc::not_found, "the command has ended");
        return command->write(input);
    }
    void consumed(std::size_t charge) override {
        if (const auto command = held_->get()) command->consumed(charge);
    }

private:
    const std::shared_ptr<HeldCommand> held_;
    const AccessChecks::Watch watch_;
};

}  // namespace

std::unique_ptr<Reading> AccessChecks::read(const Grant& grant, FileReceiver receiver,
                                            const BeginReading& begin) {
    if (!is_enabled_ || grant.needs.empty()) return begin(std::move(receiver));
    auto watched = std::make_unique<WatchedReading>();
    const auto to = watched->receiver = std::make_shared<OneEnd>(std::move(receiver));
    watched->reading = begin({[to](const FileChunk& chunk) { return to->chunk(chunk); },
                              [to](std::optional<Error> error) { to->end(std::move(error)); }});
    watched->watch = watch(grant, [to](const Error& refusal) { to->end(refusal); });
    return watched;
}

// The command is ended first: a caller who reads nothing would never get to the refusal, and could
// go on typing.
std::unique_ptr<RunningCommand> AccessChecks::run(const Grant& grant, CommandReceiver receiver,
                                                  const BeginCommand& begin) {
    if (!is_enabled_) return begin(std::move(receiver));
    const auto on_output = receiver.on_output;
    const auto is_lost = std::make_shared<std::atomic<bool>>(false);
    receiver.on_output = [on_output, is_lost](CommandOutput output) {
        if (!*is_lost) on_output(std::move(output));
    };
    const auto held = std::make_shared<HeldCommand>(begin(std::move(receiver)));
    auto watching = watch(grant, [on_output, is_lost, held](const Error& refusal) {
        *is_lost = true;
        if (held->end()) on_output(CommandOutput{.failure = refusal});
    });
    return std::make_unique<WatchedCommand>(held, std::move(watching));
}

}  // namespace drover::agent
