#include "io/curl/curl_multi.hpp"

#include <utility>

namespace drover::io {
namespace {

CURLM* new_multi_handle() {
    static const CURLcode prepared = ::curl_global_init(CURL_GLOBAL_DEFAULT);
    (void)prepared;  // if this failed, every transfer fails with its own error
    return ::curl_multi_init();
}

}  // namespace

CurlMulti::CurlMulti(Strand& strand) : strand_{strand}, multi_{new_multi_handle()} {
    const curl_socket_callback on_socket = [](CURL*, curl_socket_t socket, int requested, void* own,
                                              void*) {
        static_cast<CurlMulti*>(own)->follow_socket(static_cast<int>(socket), requested);
        return 0;
    };
    const curl_multi_timer_callback on_timer = [](CURLM*, long milliseconds, void* own) {
        static_cast<CurlMulti*>(own)->follow_timer(milliseconds);
        return 0;
    };
    ::curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, on_socket);
    ::curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
    ::curl_multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, on_timer);
    ::curl_multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
}

CurlMulti::~CurlMulti() {
    while (!transfers_.empty()) remove(transfers_.begin()->first);
    ::curl_multi_cleanup(multi_);
    strand_.cancel(timer_);
}

void CurlMulti::disable_multiplexing() {
    ::curl_multi_setopt(multi_, CURLMOPT_PIPELINING, long{CURLPIPE_NOTHING});
}

void CurlMulti::add(CURL* easy, OnDone on_done) {
    Transfer& transfer = transfers_.emplace(easy, Transfer{std::move(on_done)})->second;
    if (::curl_multi_add_handle(multi_, easy) != CURLM_OK)
        transfer.refusal = strand_.after({}, [this, easy] { finish(easy, CURLE_FAILED_INIT); });
}

void CurlMulti::remove(CURL* easy) {
    const auto transfer = transfers_.extract(easy);
    if (!transfer) return;
    strand_.cancel(transfer.mapped().refusal);
    ::curl_multi_remove_handle(multi_, easy);
}

void CurlMulti::finish(CURL* easy, CURLcode code) {
    const auto transfer = transfers_.extract(easy);
    if (!transfer) return;
    ::curl_multi_remove_handle(multi_, easy);
    transfer.mapped().on_done(code);
}

// If a socket cannot be watched, its transfer ends at its timeout.
void CurlMulti::follow_socket(int socket, int requested) {
    if (requested == CURL_POLL_REMOVE) return strand_.forget(socket);
    const Strand::Events events{(requested & CURL_POLL_IN) != 0, (requested & CURL_POLL_OUT) != 0};
    strand_.watch(socket, events, [this, socket](Strand::Events ready) {
        act(static_cast<curl_socket_t>(socket),
            (ready.can_read ? CURL_CSELECT_IN : 0) | (ready.can_write ? CURL_CSELECT_OUT : 0));
    });
}

void CurlMulti::follow_timer(long milliseconds) {
    strand_.cancel(std::exchange(timer_, 0));
    if (milliseconds < 0) return;
    timer_ = strand_.after(std::chrono::milliseconds{milliseconds},
                           [this] { act(CURL_SOCKET_TIMEOUT, 0); });
}

void CurlMulti::act(curl_socket_t socket, int events) {
    int count = 0;
    ::curl_multi_socket_action(multi_, socket, events, &count);
    while (const CURLMsg* const message = ::curl_multi_info_read(multi_, &count))
        finish(message->easy_handle, message->data.result);
    // The timer is set again here, because libcurl does not repeat a timeout if the timer fired too
    // early.
    long milliseconds = -1;
    if (socket == CURL_SOCKET_TIMEOUT && ::curl_multi_timeout(multi_, &milliseconds) == CURLM_OK)
        follow_timer(milliseconds);
}

}  // namespace drover::io
