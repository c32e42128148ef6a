// Keeps scheduled snapshots in an S3 bucket, with path-style URLs. See snapshot_store.hpp.

#include "agent/cloud/aws.hpp"
#include "agent/crypto/digests.hpp"
#include "agent/go_template/unicode.hpp"
#include "agent/server/backups/snapshot_store.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/strings.hpp"
#include "io/curl/xml_texts.hpp"

namespace drover::agent {
namespace {

class S3Store final : public SnapshotStore {
public:
    S3Store(cloud::Settings settings, const std::atomic<bool>& stopping)
        : settings_{std::move(settings)},
          stopping_{stopping},
          folder_{trimmed(cloud::setting(settings_, "prefix", ""), "/")} {
        if (!folder_.empty()) folder_ += '/';
        // Other stores than AWS expect this region, and their machines have no metadata to ask.
        if (settings_.contains("endpoint"))
            settings_["region"] = cloud::setting(settings_, "region", "AWS_REGION", "us-east-1");
    }

    [[nodiscard]] std::string location() const override {
        return "s3://" + settings_.at("bucket") + "/" + folder_;
    }

    Result<std::vector<std::string>> list(const std::string& prefix) override {
        constexpr int pages_max = 1000;
        std::vector<std::string> names;
        std::string continuation;
        for (int page = 0; page < pages_max; ++page) {
            // libcurl 7.88 signs the query as it is, so its keys must be in order.
            const auto xml =
                send("GET",
                     "?" + continuation + "list-type=2&prefix=" + percent_encoded(folder_ + prefix),
                     short_timeout);
            const auto keys = xml.and_then([](const std::string& text) {
                return io::xml_texts(text, "ListBucketResult/Contents/Key");
            });
            if (!keys) return tl::unexpected{keys.error()};
            for (const std::string& key : *keys) {
                if (key.starts_with(folder_)) names.push_back(key.substr(folder_.size()));
            }
            const auto next = io::xml_texts(*xml, "ListBucketResult/NextContinuationToken");
            if (!next || next->empty() || next->front().empty()) return names;
            continuation = "continuation-token=" + percent_encoded(next->front()) + "&";
        }
        return fail(Errc::internal,
                    location() + " lists more than 1000 pages; remove old snapshots");
    }

    Result<void> write(const std::string& name, const std::string& bytes) override {
        return send("PUT", path_of(name), transfer_timeout, bytes).map([](const auto&) {});
    }
    Result<std::string> read(const std::string& name) override {
        return send("GET", path_of(name), transfer_timeout);
    }
    Result<void> remove(const std::string& name) override {
        return send("DELETE", path_of(name), short_timeout).map([](const auto&) {});
    }

private:
    static constexpr Duration short_timeout = std::chrono::seconds{30},
                              transfer_timeout = std::chrono::minutes{15};

    [[nodiscard]] std::string path_of(const std::string& name) const {
        return percent_encoded(folder_ + name, "/");
    }

    Result<std::string> send(const std::string& method, const std::string& target, Duration timeout,
                             const std::string& body = {}) {
        auto request = cloud::aws_request(
            settings_, "s3",
            {"x-amz-content-sha256: " + go_template::hex_text(login::sha256_of(body))});
        if (!request) return tl::unexpected{request.error()};
        request->url = std::string{trimmed_right(request->url, "/")} + "/" +
                       percent_encoded(settings_.at("bucket")) + "/" + target;
        request->method = method;
        request->timeout = timeout;
        request->connect_timeout = short_timeout;
        request->body_bytes_max = file_bytes_max;
        if (method == "PUT") {
            request->headers.emplace_back("Content-Type: application/octet-stream");
            // A bucket with Object Lock refuses an upload without a checksum.
            if (const std::string sum = login::digest_of(EVP_md5(), body); !sum.empty())
                request->headers.push_back("Content-MD5: " + base64_encoded(sum));
            request->body = body;
        }
        return cloud::fetch(std::move(*request), stopping_);
    }

    cloud::Settings settings_;
    const std::atomic<bool>& stopping_;
    std::string folder_;
};

}  // namespace

std::unique_ptr<SnapshotStore> s3_store(cloud::Settings settings,
                                        const std::atomic<bool>& stopping) {
    return std::make_unique<S3Store>(std::move(settings), stopping);
}

}  // namespace drover::agent
