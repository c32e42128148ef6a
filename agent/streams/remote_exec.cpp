#include "agent/streams/remote_exec.hpp"

#include <deque>
#include <utility>

#include "agent/streams/node_request.pb.h"
#include "engine/schema/json/json_text.hpp"
#include "io/runtime/posted.hpp"
#include "io/transport/delimited.hpp"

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
    return io::delimited(message);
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
    return io::delimited(message);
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
        receiver_.on_output(
            {.failure = error.value_or(Error{
                 Errc::internal, "the task's node has ended the connection to the command"})});
    }
    void has_room() const { receiver_.on_writable(); }

private:
    const CommandReceiver receiver_;
    io::DelimitedReader<wire::CommandOutput> frames_;
    bool ended_ = false;
};

// Connects an incoming stream to a command that runs on this node.
struct ExecBridge {
    void on_input(const std::string& bytes) {
        frames.add(bytes);
        while (true) {
            auto next = frames.next();
            if (!next) return stream.reset(next.error().message);
            if (!*next) return flush_input();
            inputs.emplace_back(read((*next)->message), (*next)->size);
        }
    }

    void flush_input() {
        // Without a command the session is over, and the input is dropped.
        for (; !inputs.empty(); inputs.pop_front()) {
            if (command && is_full(command->write(inputs.front().first))) return;
            stream.consumed(inputs.front().second);
        }
    }

    void on_output(CommandOutput output) {
        outputs.push_back(std::move(output));
        flush_output();
    }

    void flush_output() {
        for (; !outputs.empty(); outputs.pop_front()) {
            if (is_full(stream.write(bytes_of(outputs.front())))) return;
            if (outputs.front().is_last()) stream.end();
            if (command) command->consumed(outputs.front().credit);
        }
    }

    static bool is_full(const Result<void>& written) {
        return !written && written.error().code == Errc::overloaded;
    }

    const io::Stream stream;
    io::DelimitedReader<wire::CommandInput> frames{};
    std::deque<std::pair<CommandInput, std::size_t>> inputs{};  // with their size on the stream
    std::deque<CommandOutput> outputs{};
    std::unique_ptr<ExecStream> command{};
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

std::shared_ptr<void> serve_exec(const io::Strand& strand, const io::Stream& stream,
                                 const RunHere& run, const std::function<void()>& on_done) {
    const auto bridge = std::make_shared<ExecBridge>(ExecBridge{stream});
    stream.start({io::posted(strand, bridge, &ExecBridge::on_input),
                  [on_done](const std::optional<Error>&) { on_done(); },
                  io::posted(strand, bridge, &ExecBridge::flush_output)});
    bridge->command = run({io::posted(strand, bridge, &ExecBridge::on_output),
                           io::posted(strand, bridge, &ExecBridge::flush_input)});
    return bridge;
}

}  // namespace drover::agent
