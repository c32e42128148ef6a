// Collects the length-delimited messages that arrive on a stream, for a reader on another thread.
// The stream's window bounds the inbox: the reader returns each frame's size with consumed().
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>

#include "io/transport/delimited.hpp"
#include "io/transport/transport.hpp"

namespace drover::io {

template <class Message>
class FrameInbox : public std::enable_shared_from_this<FrameInbox<Message>> {
public:
    struct Next {
        std::optional<typename DelimitedReader<Message>::Frame> frame{};
        bool has_ended{};              // no frame is left, and none will arrive
        std::optional<Error> error{};  // why the stream ended, if it broke
    };

    // The handlers keep the inbox alive.
    [[nodiscard]] StreamHandlers handlers() {
        const auto self = this->shared_from_this();
        return {
            [self](const std::string& bytes) { self->update([&] { self->frames_.add(bytes); }); },
            [self](const std::optional<Error>& error) {
                self->update([&] { self->end_ = {{}, true, error}; });
            },
            [] {}};
    }

    // `wake` is called at once and whenever something arrives, with a lock held. The previous
    // function is not called after this returns.
    void on_arrival(std::function<void()> wake) {
        update([&] { wake_ = std::move(wake); });
    }

    // Both functions fail if a frame cannot be decoded.
    [[nodiscard]] Result<Next> take() {
        const std::lock_guard lock{mutex_};
        return next();
    }

    // Blocks until there is a frame or the stream has ended, unless `cancelled` is triggered.
    [[nodiscard]] Result<Next> wait(const std::stop_token& cancelled) {
        Result<Next> taken;
        std::unique_lock lock{mutex_};
        arrived_.wait(lock, cancelled, [&] {
            taken = next();
            return !taken || taken->frame || taken->has_ended;
        });
        return taken;
    }

private:
    void update(const std::function<void()>& change) {
        const std::lock_guard lock{mutex_};
        change();
        arrived_.notify_all();
        if (wake_) wake_();
    }

    Result<Next> next() {
        auto frame = frames_.next();
        if (!frame) return tl::unexpected{frame.error()};
        return *frame ? Next{std::move(*frame)} : end_;
    }

    std::mutex mutex_;  // guards the members below
    std::condition_variable_any arrived_;
    DelimitedReader<Message> frames_;
    Next end_;
    std::function<void()> wake_;
};

}  // namespace drover::io
