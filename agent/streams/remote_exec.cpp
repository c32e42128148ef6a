#include "agent/streams/remote_exec.hpp"

#include <mutex>
#include <utility>

#include "agent/streams/delimited.hpp"
#include "agent/streams/node_request.pb.h"
#include "agent/streams/send_queue.hpp"
#include "engine/schema/json_text.hpp"

namespace drover::agent {
namespace {

CommandOutput read(wire::CommandOutput& message, std::size_t size) {
    CommandOutput output{std::move(*message.mutable_bytes()), message.is_error(), {}, {}, size};
    if (message.has_exit_code()) output.exit_code = message.exit_code();
    if (!message.failure().empty())
        output.failure = Error{static_cast<Errc>(message.failure_code()), message.failure()};
    return output;
}

std::string bytes_of(const CommandOutput& output) {
    wire::CommandOutput message;
    message.set_bytes(output.bytes);
    message.set_is_error(output.is_error);
    if (output.exit_code) message.set_exit_code(*output.exit_code);
    if (output.failure) {
        message.set_failure(schema::as_utf8(output.failure->message));
        message.set_failure_code(static_cast<std::uint32_t>(output.failure->code));
    }
    return delimited(message);
}

CommandInput read(wire::CommandInput& message) {
    CommandInput input{std::move(*message.mutable_bytes()), message.ends(), {}};
    if (message.rows() > 0) input.size = CommandInput::Size{message.rows(), message.columns()};
    return input;
}

std::string bytes_of(const CommandInput& input) {
    wire::CommandInput message;
    message.set_bytes(input.bytes);
    message.set_ends(input.ends);
    if (input.size) message.set_rows(input.size->rows);
    if (input.size) message.set_columns(input.size->columns);
    return delimited(message);
}

class RemoteExecStream : public ExecStream {
public:
    explicit RemoteExecStream(io::Stream stream) : stream_{std::move(stream)} {}
    ~RemoteExecStream() override { stream_.reset("the caller has closed the exec session"); }

    Result<void> write(const CommandInput& input) override {
        return stream_.write(bytes_of(input));
    }
    void consumed(std::size_t credit) override { stream_.consumed(credit); }

private:
    io::Stream stream_;
};

// Decodes the output that arrives from the task's node. It runs on the transport thread.
class OutputDecoder {
public:
    explicit OutputDecoder(CommandReceiver receiver) : receiver_{std::move(receiver)} {}

    void add(const std::string& bytes) {
        frames_.add(bytes);
        while (!ended_) {
            auto next = frames_.next();
            if (!next) return end(next.error());
            if (!*next) return;
            CommandOutput output = read((*next)->message, (*next)->size);
            ended_ = output.is_last();
            receiver_.on_output(std::move(output));
        }
    }
    void end(const std::optional<Error>& error) {
        if (std::exchange(ended_, true)) return;
        CommandOutput last;
        last.failure = error.value_or(
            Error{Errc::internal, "the task's node has ended the connection to the command"});
        receiver_.on_output(std::move(last));
    }
    void has_room() const { receiver_.on_writable(); }

private:
    const CommandReceiver receiver_;
    DelimitedReader<wire::CommandOutput> frames_;
    bool ended_ = false;
};

// Connects an incoming stream to a command that runs on this node.
class ExecBridge : public std::enable_shared_from_this<ExecBridge> {
public:
    explicit ExecBridge(io::Stream stream) : stream_{std::move(stream)} {}

    void start(const RunHere& run) {
        const auto self = shared_from_this();  // the handlers keep this object alive
        stream_.start({[self](const std::string& bytes) { self->on_input(bytes); },
                       [self](const std::optional<Error>&) { self->leave(); },
                       [self] { self->output_.resume(); }});
        CommandReceiver receiver;
        receiver.on_output = [self](CommandOutput output) { self->output_.add(std::move(output)); };
        receiver.on_writable = [self] { self->input_.resume(); };
        auto command = run(std::move(receiver));
        {
            const std::lock_guard lock{mutex_};
            if (!has_left_) command_ = std::move(command);
            has_begun_ = true;
        }
        input_.resume();
        output_.resume();
    }

private:
    void on_input(const std::string& bytes) {
        frames_.add(bytes);
        while (true) {
            auto next = frames_.next();
            if (!next) return stream_.reset(next.error().message);
            if (!*next) return;
            input_.add({read((*next)->message), (*next)->size});
        }
    }

    void leave() {
        std::unique_ptr<ExecStream> ended;
        const std::lock_guard lock{mutex_};
        has_left_ = true;
        ended = std::move(command_);
    }

    struct Input {
        CommandInput input;
        std::size_t size;
    };
    bool give_input(const Input& one) {
        const std::lock_guard lock{mutex_};
        if (!has_begun_) return false;
        if (!command_) return true;  // the session is over, so the input is dropped
        const auto written = command_->write(one.input);
        if (!written && written.error().code == Errc::overloaded) return false;
        stream_.consumed(one.size);
        return true;
    }
    bool give_output(const CommandOutput& one) {
        const std::lock_guard lock{mutex_};
        if (!has_begun_) return false;
        const auto written = stream_.write(bytes_of(one));
        if (!written && written.error().code == Errc::overloaded) return false;
        if (one.is_last()) stream_.end();
        if (command_) command_->consumed(one.credit);
        return true;
    }

    const io::Stream stream_;
    DelimitedReader<wire::CommandInput> frames_;
    SendQueue<Input> input_{[this](const Input& one) { return give_input(one); }};
    SendQueue<CommandOutput> output_{[this](const CommandOutput& one) { return give_output(one); }};
    std::mutex mutex_;
    std::unique_ptr<ExecStream> command_;
    bool has_begun_ = false;
    bool has_left_ = false;
};

}  // namespace

std::unique_ptr<ExecStream> run_remotely(io::Transport& transport, const io::Target& target,
                                         const std::string& opening, CommandReceiver receiver) {
    const auto arriving = std::make_shared<OutputDecoder>(std::move(receiver));
    return std::make_unique<RemoteExecStream>(transport.open_stream(
        target, opening,
        {[arriving](const std::string& bytes) { arriving->add(bytes); },
         [arriving](const std::optional<Error>& error) { arriving->end(error); },
         [arriving] { arriving->has_room(); }}));
}

void serve_exec(const io::Stream& stream, const RunHere& run) {
    std::make_shared<ExecBridge>(stream)->start(run);
}

}  // namespace drover::agent
