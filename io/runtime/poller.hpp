// Calls functions periodically, to poll things that have no change notification, such as a growing
// file. One strand serves all registered functions, so the functions must not block.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>

#include "engine/base/time.hpp"

namespace drover::agent {

class Poller {
public:
    // Must not block. Returns the delay until the next call, or nullopt to stop polling.
    using Callback = std::function<std::optional<Duration>()>;

    // A handle for one polled function. The destructor cancels polling and waits for a running
    // call, unless that call itself destroys the handle. A handle may outlive the Poller.
    class Handle {
    public:
        ~Handle();
        Handle(const Handle&) = delete;
        Handle& operator=(const Handle&) = delete;
        // Calls the function as soon as possible. If it is running, it is called again when it
        // returns.
        void soon() const;

    private:
        friend class Poller;
        struct Item;
        struct Queue;
        Handle(std::shared_ptr<Queue> queue, std::shared_ptr<Item> item);
        std::shared_ptr<Queue> queue_;
        std::shared_ptr<Item> item_;
    };

    Poller();
    ~Poller();
    Poller(const Poller&) = delete;
    Poller& operator=(const Poller&) = delete;

    // Starts polling. The first call is scheduled immediately.
    [[nodiscard]] std::unique_ptr<Handle> begin(Callback look);

private:
    std::shared_ptr<Handle::Queue> queue_;
};

}  // namespace drover::agent
