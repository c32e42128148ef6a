// Probes a tcp check whose target is an IP address. The probe passes if the connection is accepted.
#include <sys/socket.h>

#include <cerrno>
#include <cstring>

#include "agent/client/checks/probe.hpp"
#include "io/net/socket_address.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/socket.hpp"

namespace drover::agent {
namespace {

class TcpProbe : public Probe {
public:
    TcpProbe(io::Strand& loop, const io::Ip& address, ProbeRequest request)
        : loop_{loop},
          request_{std::move(request)},
          peer_{address, static_cast<std::uint16_t>(request_.target->port)},
          socket_{::socket(peer_.family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)} {
        if (!socket_.valid()) {
            end(errno);
            return;
        }
        if (request_.is_crowded) os::skip_time_wait(socket_.get());
        // For a local target, the handshake is complete when the first connect() returns. The
        // second call detects that without polling.
        int error = connect();
        if (error == EINPROGRESS) error = connect();
        if (error == EALREADY) {
            timer_ = loop_.after(request_.timeout(), [this] { end(ETIMEDOUT); });
            if (loop_.watch(socket_.get(), io::Strand::writable,
                            [this](io::Strand::Events) { end(connect()); }))
                return;
            error = errno;
        }
        end(error);
    }
    ~TcpProbe() override { close(); }

private:
    [[nodiscard]] int connect() const {
        return ::connect(socket_.get(), peer_.raw(), peer_.size) == 0 ? 0 : errno;
    }

    // If nothing listens on a local port, the kernel may pick that port as the source, and the
    // socket connects to itself.
    [[nodiscard]] bool has_reached_itself() const {
        SocketAddress own;
        return ::getsockname(socket_.get(), own.raw(), &own.size) == 0 && own.size == peer_.size &&
               std::memcmp(own.raw(), peer_.raw(), own.size) == 0;
    }

    void end(int error) {
        if (error == 0 && has_reached_itself()) {
            os::skip_time_wait(socket_.get());
            error = ECONNREFUSED;
        }
        close();
        if (error != 0) return request_.done(failed_connection(*request_.target, error));
        request_.done({client::ProbeResult::Outcome::passing, 0, "nomad: tcp ok"});
    }

    void close() {
        loop_.cancel(timer_);
        loop_.forget(socket_.get());
        socket_.reset();
    }

    io::Strand& loop_;
    const ProbeRequest request_;
    const SocketAddress peer_;
    drivers::UniqueFd socket_;
    io::Strand::Timer timer_{};
};

}  // namespace

std::unique_ptr<Probe> start_tcp_probe(io::Strand& loop, const io::Ip& address,
                                       ProbeRequest& request) {
    return std::make_unique<TcpProbe>(loop, address, std::move(request));
}

}  // namespace drover::agent
