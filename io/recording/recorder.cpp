#include "io/recording/recorder.hpp"

#include <charconv>
#include <cstring>
#include <mutex>

#include "io/disk/durable_file.hpp"
#include "io/disk/private_file.hpp"
#include "io/os/directory.hpp"
#include "io/os/signals.hpp"

namespace drover::io::recording {
namespace {

namespace fs = std::filesystem;

// One system call for each step would cost a tenth of a server's throughput.
constexpr Duration flush_interval = std::chrono::milliseconds{10};
constexpr std::size_t buffer_bytes_max = std::size_t{256} << 10;
constexpr std::size_t ending_bytes_max = 64;

thread_local const Recorder* stepping_recorder = nullptr;

std::string file_name(const std::string& role, std::uint64_t number) {
    const std::string digits = std::to_string(number);
    return role + "-" + std::string(6 - std::min<std::size_t>(digits.size(), 6), '0') + digits +
           ".rec";
}

std::set<std::uint64_t> file_numbers(const fs::path& dir, const std::string& role) {
    std::set<std::uint64_t> numbers;
    std::error_code error;
    for (fs::directory_iterator at{dir, error}; at != fs::end(at); at.increment(error)) {
        const std::string name = at->path().filename().string();
        std::uint64_t number = 0;
        std::from_chars(name.data() + (name.find('-') + 1), name.data() + name.size(), number);
        if (name == file_name(role, number)) numbers.insert(number);
    }
    return numbers;
}

// A record may hold a whole snapshot, whose memory must not stay allocated.
void recycle(std::string& bytes) {
    bytes.clear();
    if (bytes.capacity() > 16 * buffer_bytes_max) bytes.shrink_to_fit();
}

}  // namespace

Recorder::FlushOnCrash::FlushOnCrash(Recorder& recorder) { stepping_recorder = &recorder; }
Recorder::FlushOnCrash::~FlushOnCrash() { stepping_recorder = nullptr; }

void Recorder::FlushOnCrash::flush() {
    if (const auto* const recorder = std::exchange(stepping_recorder, nullptr))
        (void)recorder->write_buffer();
}

Recorder::Recorder(RecorderOptions options, RecordCipher cipher, std::string header)
    : options_{std::move(options)}, cipher_{std::move(cipher)}, buffer_{std::move(header)} {}

Recorder::~Recorder() {
    if (is_recording()) finish(Ending::stopped);
}

Result<std::unique_ptr<Recorder>> Recorder::open(RecorderOptions options, const Start& start) {
    std::string header;
    auto cipher = RecordCipher::for_writing(options.public_pem, header);
    if (!cipher) return tl::unexpected{cipher.error()};
    static std::once_flag once;
    std::call_once(once, os::on_crash, FlushOnCrash::flush);
    std::unique_ptr<Recorder> self{new Recorder{std::move(options), std::move(*cipher), header}};
    std::string record = encode_start(start);
    const std::uint64_t needed = header_bytes + record.size() + 2 * ending_bytes_max;
    if (needed > std::min<std::uint64_t>(self->options_.max_bytes, record_bytes_max)) {
        self->options_.on_stop("the engine's start alone needs " + std::to_string(needed) +
                               " bytes, which exceeds max_bytes or 2 GiB");
    } else if (const auto created = self->create_file(start.index() == 0 ? "server" : "client")) {
        self->plain_ = std::move(record);
        self->append(Instant::min());
    } else {
        self->options_.on_stop(created.error().message);
    }
    return self;
}

Result<void> Recorder::create_file(const std::string& role) {
    if (auto made = make_directories(options_.dir); !made) return made;
    std::set<std::uint64_t> numbers = file_numbers(options_.dir, role);
    file_ = options_.dir / file_name(role, numbers.empty() ? 1 : *numbers.rbegin() + 1);
    descriptor_ = open_private(file_, O_WRONLY | O_EXCL);
    if (descriptor_ < 0) return fail(Errc::internal, file_.string() + ": " + std::strerror(errno));
    for (; !numbers.empty() && numbers.size() >= options_.max_files; numbers.erase(numbers.begin()))
        os::remove_file((options_.dir / file_name(role, *numbers.begin())).string());
    return {};
}

void Recorder::append(Instant now) {
    const std::uint64_t size = written_ + buffer_.size() + size_bytes + plain_.size() + tag_bytes;
    if (size + ending_bytes_max > options_.max_bytes || plain_.size() > record_bytes_max) {
        finish(Ending::limit);
        return options_.on_stop(file_.string() + " has reached max_bytes");
    }
    cipher_.seal(plain_, buffer_);
    if (now < next_flush_ && buffer_.size() < buffer_bytes_max) return;
    next_flush_ = now + flush_interval;
    if (!write_buffer()) {
        const int error = errno;
        ::close(std::exchange(descriptor_, -1));
        options_.on_stop(file_.string() + ": " + std::strerror(error));
    }
    written_ = size;
    recycle(buffer_);
    recycle(plain_);
}

bool Recorder::write_buffer() const {
    for (std::string_view rest = buffer_; !rest.empty();) {
        const ssize_t count = os::write_some(descriptor_, rest.data(), rest.size());
        if (count < 0 && errno != EINTR) return false;
        if (count > 0) rest.remove_prefix(static_cast<std::size_t>(count));
    }
    return true;
}

void Recorder::finish(Ending ending) {
    encode_step<server::Input>({hash_, ending}, {}, plain_);
    cipher_.seal(plain_, buffer_);
    (void)write_buffer();  // a replay accepts a file without its end
    ::close(std::exchange(descriptor_, -1));
    recycle(buffer_);
    recycle(plain_);
}

}  // namespace drover::io::recording
