// Ends file streams and exec sessions when their caller loses a capability. See authorizer.hpp.
#include <atomic>
#include <mutex>
#include <optional>
#include <utility>

#include "agent/streams/authorizer.hpp"

namespace drover::agent {
namespace {

// Ensures that on_end is called only once, although the stream and the ACL watch can each end the
// receiver from their own threads.
class EndOnceReceiver {
public:
    explicit EndOnceReceiver(FileReceiver receiver) : receiver_{std::move(receiver)} {}

    ChunkResult chunk(const FileChunk& data) {
        const std::lock_guard lock{mutex_};
        return is_over_ ? ChunkResult::never : receiver_.on_chunk(data);
    }
    void end(std::optional<Error> error) {
        const std::lock_guard lock{mutex_};
        if (!std::exchange(is_over_, true)) receiver_.on_end(std::move(error));
    }
    void mute() {
        const std::lock_guard lock{mutex_};
        is_over_ = true;
    }

private:
    const FileReceiver receiver_;
    std::mutex mutex_;
    bool is_over_{};
};

struct RevocableFileStream : FileStream {
    ~RevocableFileStream() override { receiver->mute(); }

    std::shared_ptr<EndOnceReceiver> receiver;
    std::unique_ptr<FileStream> reading;
    StreamAuthorizer::Watch watch;
};

class HeldCommand {
public:
    explicit HeldCommand(std::shared_ptr<ExecStream> command) : command_{std::move(command)} {}

    std::shared_ptr<ExecStream> get() {
        const std::lock_guard lock{mutex_};
        return command_;
    }
    // Returns false if the command had already ended.
    bool end() {
        std::shared_ptr<ExecStream> ended;
        const std::lock_guard lock{mutex_};
        ended.swap(command_);
        return ended != nullptr;
    }

private:
    std::mutex mutex_;
    std::shared_ptr<ExecStream> command_;
};

class RevocableExecStream : public ExecStream {
public:
    RevocableExecStream(std::shared_ptr<HeldCommand> held, StreamAuthorizer::Watch watch)
        : held_{std::move(held)}, watch_{std::move(watch)} {}
    ~RevocableExecStream() override { held_->end(); }

    Result<void> write(const CommandInput& input) override {
        const auto command = held_->get();
        if (!command) return fail(Errc::not_found, "the command has ended");
        return command->write(input);
    }
    void consumed(std::size_t credit) override {
        if (const auto command = held_->get()) command->consumed(credit);
    }

private:
    const std::shared_ptr<HeldCommand> held_;
    const StreamAuthorizer::Watch watch_;
};

}  // namespace

std::unique_ptr<FileStream> StreamAuthorizer::read(const Grant& grant, FileReceiver receiver,
                                                   const OpenFileStream& begin) {
    if (!is_enabled_ || grant.needs.empty()) return begin(std::move(receiver));
    auto watched = std::make_unique<RevocableFileStream>();
    const auto to = watched->receiver = std::make_shared<EndOnceReceiver>(std::move(receiver));
    watched->reading = begin({[to](const FileChunk& chunk) { return to->chunk(chunk); },
                              [to](std::optional<Error> error) { to->end(std::move(error)); }});
    watched->watch = watch(grant, [to](const Error& denial) { to->end(denial); });
    return watched;
}

// The command is ended before the error is sent. Otherwise a caller that reads no output would
// never reach the error and could keep sending input.
std::unique_ptr<ExecStream> StreamAuthorizer::run(const Grant& grant, CommandReceiver receiver,
                                                  const OpenExecStream& begin) {
    if (!is_enabled_) return begin(std::move(receiver));
    const auto on_output = receiver.on_output;
    const auto is_lost = std::make_shared<std::atomic<bool>>(false);
    receiver.on_output = [on_output, is_lost](CommandOutput output) {
        if (!*is_lost) on_output(std::move(output));
    };
    const auto held = std::make_shared<HeldCommand>(begin(std::move(receiver)));
    auto watching = watch(grant, [on_output, is_lost, held](const Error& denial) {
        *is_lost = true;
        if (held->end()) on_output(CommandOutput{.failure = denial});
    });
    return std::make_unique<RevocableExecStream>(held, std::move(watching));
}

}  // namespace drover::agent
