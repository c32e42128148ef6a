// Runs and cancels libcurl transfers on a strand, against a local server.
#include "io/curl/curl_multi.hpp"

#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <string>

#include "io/http/http_server.hpp"

namespace drover::io {
namespace {

using EasyHandle = std::unique_ptr<CURL, decltype(&curl_easy_cleanup)>;

EasyHandle head_request(const std::string& url) {
    EasyHandle easy{::curl_easy_init(), ::curl_easy_cleanup};
    ::curl_easy_setopt(easy.get(), CURLOPT_URL, url.c_str());
    ::curl_easy_setopt(easy.get(), CURLOPT_PROXY, "");
    ::curl_easy_setopt(easy.get(), CURLOPT_NOBODY, 1L);
    return easy;
}

TEST(CurlMulti, reports_each_transfer_once_unless_it_was_removed) {
    const auto server = HttpServer::start({}, [](const HttpRequest&, const HttpResponder& to) {
                            to.respond({204, {}, {}});
                        }).value();
    const std::string url = "http://" + server->address();
    const EasyHandle answered = head_request(url);
    const EasyHandle removed = head_request(url);
    std::promise<CURLcode> result;
    std::promise<CURLcode> refusal;
    Strand strand;
    CurlMulti transfers{strand};
    strand.post([&] {
        transfers.add(removed.get(), [](CURLcode) { ADD_FAILURE() << "it was removed"; });
        transfers.add(answered.get(), [&](CURLcode code) { result.set_value(code); });
        transfers.add(nullptr, [&](CURLcode code) { refusal.set_value(code); });
        transfers.remove(removed.get());
    });
    EXPECT_EQ(result.get_future().get(), CURLE_OK);
    EXPECT_EQ(refusal.get_future().get(), CURLE_FAILED_INIT);
    strand.stop();
}

}  // namespace
}  // namespace drover::io
