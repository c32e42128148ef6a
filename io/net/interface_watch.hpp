// Watches this machine's addresses and default routes for changes, such as a new DHCP lease or a
// new interface.
#pragma once

#include <functional>
#include <memory>

#include "engine/base/result.hpp"
#include "io/net/interfaces.hpp"
#include "io/runtime/strand.hpp"

namespace drover::io {

class InterfaceWatch {
public:
    // The callback runs on the watch's strand when the interfaces differ from the last seen state,
    // initially `known`. Changes are debounced, because a replaced address disappears before its
    // successor appears.
    using OnChange = std::function<void(const Interfaces& now)>;
    [[nodiscard]] static Result<std::unique_ptr<InterfaceWatch>> start(Interfaces known,
                                                                       OnChange on_change);
    // The callback is not called after the destructor returns.
    ~InterfaceWatch();
    InterfaceWatch(const InterfaceWatch&) = delete;
    InterfaceWatch& operator=(const InterfaceWatch&) = delete;

private:
    InterfaceWatch(Interfaces known, OnChange on_change, int notices)
        : known_{std::move(known)}, on_change_{std::move(on_change)}, netlink_fd_{notices} {}
    void take_events();
    void read();

    Interfaces known_;
    OnChange on_change_;
    int netlink_fd_;  // netlink socket that receives change events
    int events_{};    // since the last read
    Strand::Timer quiet_{};
    Strand strand_;
};

}  // namespace drover::io
