#include "drivers/shared/container/images/image_pull.hpp"

#include "drivers/shared/container/runtime/runtime_api.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/percent_encoding.hpp"

namespace drover::drivers {
namespace {

constexpr auto between_messages = std::chrono::seconds{10};
constexpr std::int64_t megabyte = 1'000'000;

// Only a malformed image name is a permanent error. A tag may be pushed late, and credentials may
// be renewed.
Errc code_of(const std::string& message) {
    const bool malformed = message.contains("invalid reference");
    return malformed ? Errc::invalid_argument : Errc::overloaded;
}

}  // namespace

ImageName split_image_name(const std::string& name) {
    if (const auto digest = name.find('@'); digest != std::string::npos) {
        return {name.substr(0, digest), name.substr(digest + 1)};
    }
    const std::size_t slash = name.rfind('/');
    const std::size_t colon = name.find(':', slash == std::string::npos ? 0 : slash);
    if (colon == std::string::npos) return {name, "latest"};
    return {name.substr(0, colon), name.substr(colon + 1)};
}

void ImagePull::begin(const Route& route) {
    const ImageName name = split_image_name(image_);
    HttpRequest request{.method = "POST",
                        .path = "/images/create?fromImage=" + percent_encoded(name.repository) +
                                "&tag=" + percent_encoded(name.version)};
    if (route.is_native) {
        request.path =
            "/v4.0.0/libpod/images/pull?policy=always&reference=" + percent_encoded(image_) +
            (route.any_certificate ? "&tlsVerify=false" : "");
    }
    if (!route.login.empty()) request.headers.push_back(route.login);
    const std::lock_guard lock{mutex_};
    request_ = client_.start(
        std::move(request),
        [self = shared_from_this()](std::string_view bytes) { self->receive(bytes); },
        [self = shared_from_this()](const Result<HttpReply>& reply) { self->end(reply); });
}

void ImagePull::skip() {
    const std::lock_guard lock{mutex_};
    over_ = true;
    changed_.notify_all();
}

void ImagePull::receive(std::string_view bytes) {
    const std::lock_guard lock{mutex_};
    last_heard_ = Clock::now();
    for (const char c : bytes) {
        if (c != '\n') {
            line_ += c;
            continue;
        }
        read_line(line_);
        line_.clear();
    }
}

void ImagePull::read_line(const std::string& line) {
    const auto message = parse_json(line);
    if (!message) return;
    std::string error = text_in(*message, {"errorDetail", "message"});
    if (error.empty()) error = text_in(*message, {"error"});  // the format of Podman's native API
    if (!error.empty() && !failure_) failure_ = Error{code_of(error), error};
    const std::string status = text_in(*message, {"status"});
    const std::string layer = text_in(*message, {"id"});
    if (layer.empty()) return;
    const std::int64_t total = number_in(*message, {"progressDetail", "total"});
    if (status == "Downloading" && total > 0) {
        layers_[layer] = {number_in(*message, {"progressDetail", "current"}), total};
    } else if (status == "Download complete" || status == "Pull complete") {
        layers_[layer].current = layers_[layer].total;
    }
}

void ImagePull::end(const Result<HttpReply>& reply) {
    const std::lock_guard lock{mutex_};
    if (!line_.empty()) read_line(line_);
    if (!reply) {
        failure_ = reply.error();
    } else if (reply->status >= 400) {
        const std::string message = parse_reply(reply).error().message;
        failure_ = Error{code_of(message), message};
    }
    over_ = true;
    changed_.notify_all();
}

bool ImagePull::is_over() const {
    const std::lock_guard lock{mutex_};
    return over_;
}

std::string ImagePull::progress() const {
    Layer sum;
    for (const auto& [name, layer] : layers_) {
        sum.current += layer.current;
        sum.total += layer.total;
    }
    std::string text = "Downloading image " + image_;
    if (sum.total >= megabyte) {
        text += ": " + std::to_string(sum.current / megabyte) + " of " +
                std::to_string(sum.total / megabyte) + " MB";
    }
    return text;
}

Error ImagePull::leave(const std::string& why) {
    if (waiting_ == 1) {
        client_.cancel(request_);
        over_ = true;
    }
    return {Errc::timed_out, "cannot pull image " + image_ + ": " + why};
}

Result<void> ImagePull::wait(const PullLimits& limits, const Progress& on_progress,
                             const std::stop_token& no_longer_wanted) {
    const std::stop_callback wake{no_longer_wanted, [this] {
                                      const std::lock_guard lock{mutex_};
                                      changed_.notify_all();
                                  }};
    std::unique_lock lock{mutex_};
    const auto deadline = Clock::now() + limits.total;
    auto next_message = Clock::now();
    std::optional<Error> given_up;
    ++waiting_;
    while (!over_ && !given_up) {
        const auto now = Clock::now();
        const auto silent_until = last_heard_ + limits.silence;
        if (no_longer_wanted.stop_requested()) {
            given_up = leave("the task is no longer wanted");
        } else if (now >= deadline) {
            given_up =
                leave("it took longer than image_pull_timeout, " + duration_text(limits.total));
        } else if (now >= silent_until) {
            given_up = leave("nothing came for longer than pull_activity_timeout, " +
                             duration_text(limits.silence));
        } else if (now >= next_message) {
            next_message = now + between_messages;
            const std::string message = progress();
            lock.unlock();
            if (on_progress) on_progress(message);
            lock.lock();
        } else {
            changed_.wait_until(lock, std::min({deadline, silent_until, next_message}));
        }
    }
    --waiting_;
    if (given_up) return tl::unexpected{*given_up};
    if (!failure_) return {};
    return fail(failure_->code, "cannot pull image " + image_ + ": " + failure_->message);
}

}  // namespace drover::drivers
