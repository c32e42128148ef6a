// Lets blocking work ask whether its caller still wants it, through any depth of calls. A wait for
// a program does so, which keeps a plugin that hangs from delaying a task's stop or the agent's.
#pragma once

#include <functional>
#include <utility>

namespace drover::io {

class CancelScope {
public:
    // The scope covers what this thread does until its end. Scopes nest.
    explicit CancelScope(std::function<bool()> is_canceled)
        : is_canceled_{std::move(is_canceled)}, outer_{std::exchange(innermost(), this)} {}
    ~CancelScope() { innermost() = outer_; }
    CancelScope(const CancelScope&) = delete;
    CancelScope& operator=(const CancelScope&) = delete;

    // Returns true if any scope of this thread is canceled.
    [[nodiscard]] static bool is_canceled() {
        for (const CancelScope* scope = innermost(); scope != nullptr; scope = scope->outer_) {
            if (scope->is_canceled_()) return true;
        }
        return false;
    }

private:
    static const CancelScope*& innermost() {
        thread_local const CancelScope* scope = nullptr;
        return scope;
    }

    std::function<bool()> is_canceled_;
    const CancelScope* outer_;
};

}  // namespace drover::io
