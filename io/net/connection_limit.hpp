// How many connections one address may have at a time, so that no single machine takes them all.
// 127.0.0.1 and ::1 are not counted: a process of this machine can have as many addresses as it
// likes. For the files of this folder: it names Asio.
#pragma once

#include <boost/asio/ip/address.hpp>
#include <cstddef>
#include <map>
#include <memory>
#include <mutex>

namespace drover::io {

class Seats {
public:
    // 0: as many as it likes.
    explicit Seats(std::size_t per_address) : per_address_{per_address} {}

    // One connection's place, which is free again when the last copy goes.
    using Seat = std::shared_ptr<const void>;
    // Null where the address has as many as it may. Any thread.
    [[nodiscard]] Seat take(const boost::asio::ip::address& address);

private:
    struct Taken {
        std::mutex mutex;
        std::map<boost::asio::ip::address, std::size_t> counts;
    };
    const std::size_t per_address_;
    const std::shared_ptr<Taken> taken_ = std::make_shared<Taken>();
};

}  // namespace drover::io
