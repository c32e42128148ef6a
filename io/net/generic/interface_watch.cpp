// See io/net/interface_watch.hpp. It polls, because a strand on Windows waits only for sockets.
#include "io/net/interface_watch.hpp"

#include <utility>

namespace drover::io {
namespace {

constexpr Duration poll_interval = std::chrono::seconds{2};

}  // namespace

Result<std::unique_ptr<InterfaceWatch>> InterfaceWatch::start(Interfaces known,
                                                              OnChange on_change) {
    std::unique_ptr<InterfaceWatch> watch{
        new InterfaceWatch{std::move(known), std::move(on_change), -1}};
    watch->strand_.post([self = watch.get()] { self->read(); });
    return watch;
}

InterfaceWatch::~InterfaceWatch() { strand_.stop(); }

void InterfaceWatch::read() {
    strand_.after(poll_interval, [this] { read(); });
    auto now = read_interfaces();
    if (!now || *now == known_) return;
    known_ = std::move(*now);
    on_change_(known_);
}

}  // namespace drover::io
