// See web_probes.hpp.
#include "agent/client/checks/web_probes.hpp"

#include <sys/epoll.h>

#include "agent/client/checks/web_request.hpp"

namespace drover::agent {

class WebProbes::Transfer : public Probe {
public:
    Transfer(WebProbes& all, ProbeRequest probe) : all_{all}, probe_{std::move(probe)} {
        request_.handle = ::curl_easy_init();
        ::curl_easy_setopt(request_.handle, CURLOPT_PRIVATE, this);
        const auto made = prepare_web_request(request_, probe_);
        if (!made) {
            probe_.done({client::ProbeResult::Outcome::critical, 0, made.error().message});
        } else if (::curl_multi_add_handle(all_.multi_, request_.handle) != CURLM_OK) {
            end(CURLE_FAILED_INIT);
        } else {
            timer_ = all_.loop_.after(probe_.timeout(), [this] { end(CURLE_OPERATION_TIMEDOUT); });
        }
    }
    ~Transfer() override {
        all_.loop_.cancel(timer_);
        ::curl_multi_remove_handle(all_.multi_, request_.handle);
        ::curl_easy_cleanup(request_.handle);
    }

    void end(CURLcode code) { probe_.done(result_of_web_request(request_, *probe_.target, code)); }

private:
    WebProbes& all_;
    const ProbeRequest probe_;
    WebRequest request_;
    SocketLoop::Timer timer_{};
};

WebProbes::WebProbes(SocketLoop& loop) : loop_{loop} {
    static const CURLcode prepared = ::curl_global_init(CURL_GLOBAL_DEFAULT);
    (void)prepared;  // if this failed, every probe fails with its own error
    multi_ = ::curl_multi_init();
    const curl_socket_callback on_socket = [](CURL*, curl_socket_t socket, int requested, void* own,
                                              void*) {
        static_cast<WebProbes*>(own)->follow_socket(socket, requested);
        return 0;
    };
    const curl_multi_timer_callback on_timer = [](CURLM*, long milliseconds, void* own) {
        static_cast<WebProbes*>(own)->follow_timer(milliseconds);
        return 0;
    };
    ::curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, on_socket);
    ::curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
    ::curl_multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, on_timer);
    ::curl_multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
    ::curl_multi_setopt(multi_, CURLMOPT_PIPELINING, long{CURLPIPE_NOTHING});
}

WebProbes::~WebProbes() {
    ::curl_multi_cleanup(multi_);
    loop_.cancel(timer_);
}

std::unique_ptr<Probe> WebProbes::start(ProbeRequest probe) {
    return std::make_unique<Transfer>(*this, std::move(probe));
}

// If a socket cannot be watched, its transfer ends at the probe's timeout.
void WebProbes::follow_socket(int socket, int requested) {
    if (requested == CURL_POLL_REMOVE) return loop_.forget(socket);
    const std::uint32_t events = ((requested & CURL_POLL_IN) != 0 ? std::uint32_t{EPOLLIN} : 0U) |
                                 ((requested & CURL_POLL_OUT) != 0 ? std::uint32_t{EPOLLOUT} : 0U);
    loop_.watch(socket, events, [this, socket](std::uint32_t ready) {
        act(socket, ((ready & (EPOLLIN | EPOLLHUP | EPOLLERR)) != 0 ? CURL_CSELECT_IN : 0) |
                        ((ready & EPOLLOUT) != 0 ? CURL_CSELECT_OUT : 0));
    });
}

void WebProbes::follow_timer(long milliseconds) {
    loop_.cancel(timer_);
    if (milliseconds < 0) return;
    timer_ = loop_.after(std::chrono::milliseconds{milliseconds},
                         [this] { act(CURL_SOCKET_TIMEOUT, 0); });
}

void WebProbes::act(int socket, int events) {
    int count = 0;
    ::curl_multi_socket_action(multi_, socket, events, &count);
    while (const CURLMsg* const message = ::curl_multi_info_read(multi_, &count)) {
        void* transfer = nullptr;
        ::curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer);
        static_cast<Transfer*>(transfer)->end(message->data.result);
    }
    // The timer is set again here, because libcurl does not repeat a timeout if the timer fired too
    // early.
    long milliseconds = -1;
    if (socket == CURL_SOCKET_TIMEOUT && ::curl_multi_timeout(multi_, &milliseconds) == CURLM_OK)
        follow_timer(milliseconds);
}

}  // namespace drover::agent
