#include "agent/api/answers/exec_answer.hpp"

#include <mutex>
#include <utility>

#include "agent/api/answers/send_queue.hpp"
#include "agent/streams/required_capabilities.hpp"
#include "agent/streams/task_requests.hpp"
#include "engine/base/base64.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/views/feeds.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

// Web socket close codes (RFC 6455).
constexpr std::uint16_t normal_end = 1000;
constexpr std::uint16_t refused = 1008;
constexpr std::uint16_t failed = 1011;
constexpr unsigned switched = 101;  // the HTTP status of a web socket upgrade
constexpr int terminal_side_max = 65535;
// A message holds only a few values, one of which may be a long string.
constexpr schema::JsonLimits message_limits{.memory_bytes = 2 * io::web_socket_message_max};

std::string json_of(const CommandOutput& output) {
    if (output.exit_code) {
        return R"({"exited":true,"result":{"exit_code":)" + std::to_string(*output.exit_code) +
               "}}";
    }
    const std::string name = output.is_error ? "stderr" : "stdout";
    return "{\"" + name + "\":{\"data\":\"" + base64_encoded(output.bytes) + "\"}}";
}

int side(const JsonValue& size, const char* name) {
    const JsonValue* const member = size.find(name);
    const std::int64_t* const value = member == nullptr ? nullptr : member->integer();
    return value == nullptr
               ? 0
               : static_cast<int>(std::clamp<std::int64_t>(*value, 0, terminal_side_max));
}

// Parses an input message. An empty object is a heartbeat.
Result<CommandInput> input_of(const std::string& message) {
    const auto json = schema::parse_json(message, message_limits);
    if (!json) return tl::unexpected{json.error()};
    CommandInput input;
    const JsonValue* const typed = json->find("stdin");
    if (typed != nullptr && typed->object() != nullptr) {
        const JsonValue* const data = typed->find("data");
        if (data != nullptr && data->text() != nullptr) {
            auto bytes = base64_decoded(*data->text(), LineBreaks::refused);
            if (!bytes) return fail(Errc::invalid_argument, "stdin.data is not base64");
            input.bytes = std::move(*bytes);
        }
        const JsonValue* const close = typed->find("close");
        input.ends = close != nullptr && close->boolean() != nullptr && *close->boolean();
    }
    const JsonValue* const size = json->find("tty_size");
    if (size != nullptr && size->object() != nullptr && side(*size, "height") > 0)
        input.size = CommandInput::Size{side(*size, "height"), side(*size, "width")};
    return input;
}

class CommandAnswer : public std::enable_shared_from_this<CommandAnswer> {
public:
    CommandAnswer(ExchangePtr exchange, const Uuid& allocation, FindCommand find)
        : exchange_{std::move(exchange)}, allocation_{allocation}, find_{std::move(find)} {}

    void start() {
        exchange_->responder().on_disconnect([weak = weak_from_this()] {
            if (const auto self = weak.lock()) self->leave();
        });
        if (io::find_header(exchange_->request().headers, "Upgrade") == nullptr) {
            return exchange_->fail(
                400, "this path is for web sockets: the request has no Upgrade header");
        }
        const auto waits = exchange_->truth("ws_handshake");
        if (!waits) return;
        if (!*waits) return find();
        // A browser cannot set headers on a web socket, so it sends its token in the first message.
        expects_token_ = true;
        open();
    }

private:
    void ask(std::shared_ptr<schema::Request> request,
             std::function<void(CommandAnswer&, const schema::Response&)> then) {
        exchange_->consult(std::move(request), [self = shared_from_this(), then = std::move(then)](
                                                   Exchange&, const schema::Response& response) {
            if (!response.has_failure()) return then(*self, response);
            const auto code = static_cast<Errc>(response.failure().code());
            if (code == Errc::not_found) return self->refuse_unknown_allocation();
            self->refuse({code, response.failure().message()});
        });
    }

    // Nomad's clients expect this exact text as the close reason of an open web socket.
    void refuse_unknown_allocation() {
        const Error error{Errc::not_found, "Unknown allocation \"" + allocation_.text() + "\""};
        exchange_->responder().conclude(views::status_of(error));
        if (!web_socket_) open();
        refuse(error);
    }

    void find() {
        ask(exchange_->allocation_request(allocation_, exec_capability), &CommandAnswer::found);
    }

    void found(const schema::Response& response) {
        auto exec_target = find_(response);
        if (!exec_target) return refuse(exec_target.error());
        ExecRequest& exec_request = exec_target->exec_request;
        exec_request.token = exchange_->token();
        exec_request.region = exchange_->other_region();
        const bool runs_here = exec_target->node.text() == exchange_->backend().facts().node_id;
        exec_request.sees_node = exchange_->checks_access() &&
                                 sees_node(response.allocation(), exec_request.task, runs_here);
        if (!exec_request.sees_node) return run(std::move(*exec_target));
        ask(exchange_->access_check(node_exec_capability, allocation_.raw()),
            [allowed = std::move(*exec_target)](CommandAnswer& self, const schema::Response&) {
                self.run(allowed);
            });
    }

    void run(ExecTarget exec_target) {
        CommandReceiver receiver;
        receiver.on_output = [self = shared_from_this()](CommandOutput output) {
            self->output_.add(std::move(output));
        };
        receiver.on_writable = [self = shared_from_this()] { self->input_.resume(); };
        auto command = exchange_->backend().run(
            exec_target.node, std::move(exec_target.exec_request), std::move(receiver));
        {
            const std::lock_guard lock{mutex_};
            if (!has_left_) command_ = std::move(command);
            has_begun_ = true;
        }
        output_.resume();
        input_.resume();
    }

    void open() {
        const auto self = shared_from_this();  // stays alive until the web socket closes
        io::WebSocketHandlers handlers{
            [self](const std::string& message) { self->on_message(message); },
            [self] { self->output_.resume(); }, [self](const io::WebSocketEnd&) { self->leave(); }};
        const Gate& gate = exchange_->responder();
        web_socket_.emplace(expects_token_ ? gate.upgrade_for_token(std::move(handlers))
                                           : gate.upgrade(std::move(handlers)));
        web_socket_->next();
    }

    void on_message(const std::string& message) {
        if (std::exchange(expects_token_, false)) return take_token(message);
        auto input = input_of(message);
        if (!input)
            return web_socket_->close(refused, "malformed message: " + input.error().message);
        input_.add(std::move(*input));
    }

    void take_token(const std::string& message) {
        const auto json = schema::parse_json(message, message_limits);
        const JsonValue* const version = json ? json->find("version") : nullptr;
        if (version == nullptr || version->integer() == nullptr || *version->integer() != 1) {
            return web_socket_->close(
                refused, "the first message must be {\"version\":1,\"auth_token\":\"...\"}");
        }
        const JsonValue* const token = json->find("auth_token");
        if (token != nullptr && token->text() != nullptr && !exchange_->adopt_token(*token->text()))
            return refuse({Errc::invalid_argument, "auth_token differs from the header's token"});
        web_socket_->next();
        find();
    }

    bool give_input(const CommandInput& input) {
        const std::lock_guard lock{mutex_};
        if (!has_begun_) return has_left_;
        if (command_) {
            const auto written = command_->write(input);
            if (!written && written.error().code == Errc::overloaded) return false;
        }
        web_socket_->next();
        return true;
    }

    bool give_output(const CommandOutput& output) {
        const std::lock_guard lock{mutex_};
        if (!has_begun_) return false;
        if (has_left_) return true;
        if (output.failure) {
            refuse(*output.failure);
            command_.reset();
            return true;
        }
        if (!web_socket_) open();
        exchange_->responder().conclude(switched);
        if (!output.bytes.empty() || output.exit_code) {
            const auto written = web_socket_->write(json_of(output));
            if (!written && written.error().code == Errc::overloaded) return false;
        }
        if (command_) command_->consumed(output.credit);
        if (!output.exit_code) return true;
        web_socket_->close(normal_end, "");
        command_.reset();
        return true;
    }

    void refuse(const Error& error) {
        const unsigned status = views::status_of(error);
        if (!web_socket_) return exchange_->fail(status, error.message);
        exchange_->responder().conclude(status, error.message);
        web_socket_->close(status == 429 || status == 500 ? failed : refused, error.message);
    }

    void leave() {
        std::unique_ptr<ExecStream> ended;
        const std::lock_guard lock{mutex_};
        has_left_ = true;
        ended = std::move(command_);
    }

    const ExchangePtr exchange_;
    const Uuid allocation_;
    const FindCommand find_;
    bool expects_token_ = false;
    std::optional<io::WebSocket> web_socket_;
    SendQueue<CommandInput> input_{[this](const CommandInput& one) { return give_input(one); }};
    SendQueue<CommandOutput> output_{[this](const CommandOutput& one) { return give_output(one); }};
    std::mutex mutex_;  // guards the members below
    std::unique_ptr<ExecStream> command_;
    bool has_begun_ = false;
    bool has_left_ = false;
};

}  // namespace

void answer_with_command(const ExchangePtr& exchange, const Uuid& allocation, FindCommand find) {
    std::make_shared<CommandAnswer>(exchange, allocation, std::move(find))->start();
}

}  // namespace drover::agent
