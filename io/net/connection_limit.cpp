#include "io/net/connection_limit.hpp"

#include "io/net/listen.hpp"

namespace drover::io {

ConnectionLimit::Slot ConnectionLimit::take(const boost::asio::ip::address& address) {
    const boost::asio::ip::address whose = plain(address);
    const bool is_localhost = whose == boost::asio::ip::address_v4::loopback() ||
                              whose == boost::asio::ip::address_v6::loopback();
    if (per_address_ == 0 || is_localhost) return taken_;
    const std::lock_guard lock{taken_->mutex};
    std::size_t& count = taken_->counts[whose];
    if (count >= per_address_) return nullptr;
    ++count;
    return {taken_.get(), [taken = taken_, whose](const void*) {
                const std::lock_guard free{taken->mutex};
                const auto found = taken->counts.find(whose);
                if (--found->second == 0) taken->counts.erase(found);
            }};
}

}  // namespace drover::io
