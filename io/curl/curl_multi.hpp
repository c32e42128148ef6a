// Runs libcurl transfers on a strand, so that a transfer which waits occupies no thread.
#pragma once

#include <curl/curl.h>

#include <functional>
#include <map>

#include "io/runtime/strand.hpp"

namespace drover::io {

// Use this class only on its strand, or after the strand has stopped. The callbacks of the
// transfers run on the strand.
class CurlMulti {
public:
    using OnDone = std::function<void(CURLcode)>;

    // The strand must outlive this object.
    explicit CurlMulti(Strand& strand);
    ~CurlMulti();
    CurlMulti(const CurlMulti&) = delete;
    CurlMulti& operator=(const CurlMulti&) = delete;

    // Starts a transfer. `on_done` is called later, after the handle has been removed, and also if
    // the transfer cannot start.
    void add(CURL* easy, OnDone on_done);
    // Cancels a transfer, if it has not ended. Call this before the handle is cleaned up.
    void remove(CURL* easy);
    // Gives every transfer a connection of its own, also with HTTP/2.
    void disable_multiplexing();

private:
    struct Transfer {
        OnDone on_done;
        Strand::Timer refusal{};
    };

    void follow_socket(int socket, int requested);
    void follow_timer(long milliseconds);
    void act(curl_socket_t socket, int events);
    void finish(CURL* easy, CURLcode code);

    Strand& strand_;
    CURLM* const multi_;
    Strand::Timer timer_{};
    std::multimap<CURL*, Transfer> transfers_;  // several handles may be null
};

}  // namespace drover::io
