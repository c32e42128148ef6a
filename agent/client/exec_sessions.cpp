#include "agent/client/exec_sessions.hpp"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <utility>

namespace drover::agent {
namespace {

constexpr std::size_t waiting_max = std::size_t{256} << 10;  // buffered bytes per direction

}  // namespace

// The state of one session. The caller, the driver's thread and the session's thread share it.
struct ExecSessions::Session {
    explicit Session(CommandReceiver asker) : receiver{std::move(asker)} {}

    void live(const Begin& begin) {
        auto began = begin({[this](std::string_view bytes, bool is_error) {
                                say({std::string{bytes}, is_error, {}, {}, bytes.size()});
                            },
                            [this](const Result<int>& code) { end(code); }});
        if (!began) return end_with({{}, false, {}, began.error(), 0});
        {
            const std::lock_guard lock{mutex};
            session = began->get();
            if (over) session->interrupt();
        }
        receiver.on_output({});
        {
            const std::lock_guard lock{mutex};
            has_begun = true;
        }
        changed.notify_all();
        feed(**began);
        const std::lock_guard lock{mutex};
        session = nullptr;
    }

    void feed(drivers::ExecSession& command) {
        std::unique_lock lock{mutex};
        while (true) {
            changed.wait(lock, [this] { return over || !inputs.empty(); });
            if (over) return;
            const CommandInput next = std::move(inputs.front());
            inputs.pop_front();
            lock.unlock();
            if (next.size) command.resize(next.size->rows, next.size->columns);
            if (!next.bytes.empty()) command.write(next.bytes);
            if (next.ends) command.close_input();
            lock.lock();
            input_bytes -= next.bytes.size();
            if (!inputs.empty() || !std::exchange(refused, false)) continue;
            lock.unlock();
            receiver.on_writable();
            lock.lock();
        }
    }

    // Blocks the driver's thread while the caller has too much unread output.
    void say(CommandOutput output) {
        std::unique_lock lock{mutex};
        changed.wait(lock, [this] { return over || (has_begun && unread < waiting_max); });
        if (over) return;
        unread += output.credit;
        lock.unlock();
        receiver.on_output(std::move(output));
    }

    void end(const Result<int>& code) {
        {
            std::unique_lock lock{mutex};
            changed.wait(lock, [this] { return over || has_begun; });
        }
        CommandOutput last;
        if (code) last.exit_code = *code;
        if (!code) last.failure = code.error();
        end_with(std::move(last));
    }

    void end_with(CommandOutput last) {
        {
            const std::lock_guard lock{mutex};
            if (std::exchange(over, true)) return;
        }
        receiver.on_output(std::move(last));
        changed.notify_all();
    }

    void abandon() {
        {
            const std::lock_guard lock{mutex};
            over = true;
            if (session != nullptr) session->interrupt();
        }
        changed.notify_all();
    }

    const CommandReceiver receiver;
    std::mutex mutex;
    std::condition_variable changed;
    drivers::ExecSession* session = nullptr;
    std::deque<CommandInput> inputs;
    std::size_t input_bytes = 0;
    bool refused = false;
    std::size_t unread = 0;
    bool has_begun = false;
    bool over = false;  // the command has ended, or the caller has closed the session
};

class ExecSessions::Handle : public ExecStream {
public:
    explicit Handle(std::shared_ptr<Session> one) : one_{std::move(one)} {}
    ~Handle() override { one_->abandon(); }

    Result<void> write(const CommandInput& input) override {
        {
            const std::lock_guard lock{one_->mutex};
            const std::size_t size = input.bytes.size();
            if (one_->input_bytes > 0 && one_->input_bytes + size > waiting_max) {
                one_->refused = true;
                return fail(Errc::overloaded, "the command takes no input at the moment");
            }
            one_->input_bytes += size;
            one_->inputs.push_back(input);
        }
        one_->changed.notify_all();
        return {};
    }
    void consumed(std::size_t credit) override {
        {
            const std::lock_guard lock{one_->mutex};
            one_->unread -= credit;
        }
        one_->changed.notify_all();
    }

private:
    const std::shared_ptr<Session> one_;
};

void ExecSessions::stop() {
    closing_.request_stop();
    threads_.stop();
}

std::unique_ptr<ExecStream> ExecSessions::run(Begin begin, CommandReceiver receiver) {
    auto one = std::make_shared<Session>(std::move(receiver));
    if (++count_ <= commands_max) {
        threads_.deliver([this, one, begin = std::move(begin)] {
            const std::stop_callback on_closing{closing_.get_token(), [&] { one->abandon(); }};
            one->live(begin);
            --count_;
        });
        return std::make_unique<Handle>(std::move(one));
    }
    --count_;
    CommandOutput last;
    last.failure = Error{Errc::overloaded, std::to_string(commands_max) +
                                               " commands run in tasks of this node already; end "
                                               "some of them first"};
    one->end_with(std::move(last));
    return std::make_unique<Handle>(std::move(one));
}

}  // namespace drover::agent
