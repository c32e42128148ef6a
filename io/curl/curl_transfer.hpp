// The libcurl handle of one request. Every option of a transfer is set here and nowhere else, so
// that no client misses this machine's CA certificates or the limit on protocols.
#pragma once

#include <array>
#include <memory>
#include <string>

#include "io/curl/curl_request.hpp"

namespace drover::io {

// A CurlMulti runs the handle, or perform() does. Remove the handle from its CurlMulti before this
// object is destroyed.
class CurlTransfer {
public:
    explicit CurlTransfer(CurlRequest request);
    // libcurl holds pointers into this object.
    CurlTransfer(const CurlTransfer&) = delete;
    CurlTransfer& operator=(const CurlTransfer&) = delete;

    // Makes the transfer avoid the connections that are older than this.
    void limit_connection_age(Duration age);

    // The handle is null if libcurl could not allocate it. The transfer then fails.
    [[nodiscard]] CURL* handle() const { return handle_.get(); }
    // Runs the transfer on this thread, and blocks.
    [[nodiscard]] CURLcode perform() { return ::curl_easy_perform(handle()); }

    // Returns the HTTP status, or 0 if none has arrived.
    [[nodiscard]] int status() const;
    // Returns the system's error number for a connection that has failed, or 0.
    [[nodiscard]] long socket_error() const;
    // Returns libcurl's detailed reason for `code`, or else the general one.
    [[nodiscard]] std::string error_text(CURLcode code) const;
    // Call this once, after the transfer has ended with `code`.
    [[nodiscard]] CurlResponse take_response(CURLcode code);

private:
    using List = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

    void set_route();
    void set_message();
    void set_callbacks();
    [[nodiscard]] bool receive(std::string_view bytes);

    CurlRequest request_;
    std::string received_;
    std::array<char, CURL_ERROR_SIZE> error_{};
    List headers_{nullptr, ::curl_slist_free_all}, route_{nullptr, ::curl_slist_free_all};
    // The handle is destroyed first, because it points to the members above.
    std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle_;
};

}  // namespace drover::io
