// Notices that this machine's addresses or default routes have changed: a new lease, a new
// interface.
#pragma once

#include <functional>
#include <memory>
#include <thread>

#include "engine/base/result.hpp"
#include "io/net/interfaces.hpp"

namespace drover::io {

class InterfaceWatch {
public:
    // `known` is what the owner goes by so far. Told on a thread of its own, once it has been quiet
    // for a moment: an address that is replaced goes before the next one comes.
    using OnChange = std::function<void(const Interfaces& now)>;
    [[nodiscard]] static Result<std::unique_ptr<InterfaceWatch>> start(Interfaces known,
                                                                       OnChange on_change);
    // Nobody is told any more once it returns.
    ~InterfaceWatch();
    InterfaceWatch(const InterfaceWatch&) = delete;
    InterfaceWatch& operator=(const InterfaceWatch&) = delete;

private:
    InterfaceWatch(Interfaces known, OnChange on_change, int notices, int end)
        : known_{std::move(known)},
          on_change_{std::move(on_change)},
          notices_{notices},
          end_{end} {}
    void run();
    [[nodiscard]] bool wait_for_quiet() const;

    Interfaces known_;
    OnChange on_change_;
    int notices_;  // a socket on which the kernel tells that something has changed
    int end_;      // readable once the thread is to end
    std::thread thread_;
};

}  // namespace drover::io
