// Limits concurrent connections per remote address, so that one machine cannot use them all.
// 127.0.0.1 and ::1 are exempt, since a local process can use any number of addresses anyway. This
// header exposes Asio, so only `io` may include it.
#pragma once

#include <boost/asio/ip/address.hpp>
#include <cstddef>
#include <map>
#include <memory>
#include <mutex>

namespace drover::io {

class ConnectionLimit {
public:
    // A limit of 0 means unlimited.
    explicit ConnectionLimit(std::size_t per_address) : per_address_{per_address} {}

    // A connection slot, which is released when its last copy is destroyed.
    using Slot = std::shared_ptr<const void>;
    // Returns null if the address has reached its limit. Thread-safe.
    [[nodiscard]] Slot take(const boost::asio::ip::address& address);

private:
    struct Taken {
        std::mutex mutex;
        std::map<boost::asio::ip::address, std::size_t> counts;
    };
    const std::size_t per_address_;
    const std::shared_ptr<Taken> taken_ = std::make_shared<Taken>();
};

}  // namespace drover::io
