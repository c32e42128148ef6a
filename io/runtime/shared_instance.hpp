// Gives all users in a process the same object, which exists only while it has a user.
#pragma once

#include <memory>
#include <mutex>

#include "io/os/process.hpp"

namespace drover::io {

template <class Type>
[[nodiscard]] std::shared_ptr<Type> shared_instance() {
    struct Slot {
        std::mutex mutex;
        std::weak_ptr<Type> instance;
    };
    static Slot slot;
    // The child of a fork has none of the object's threads, so it needs an object of its own.
    static std::once_flag registered;
    std::call_once(registered, os::on_fork, [] { new (&slot) Slot; });
    const std::lock_guard lock{slot.mutex};
    std::shared_ptr<Type> instance = slot.instance.lock();
    if (!instance) slot.instance = instance = std::make_shared<Type>();
    return instance;
}

}  // namespace drover::io
