// Writes the steps of one engine to a new file. The thread that runs a step also records it.
#pragma once

#include <filesystem>
#include <functional>

#include "io/recording/records.hpp"
#include "io/recording/sealing.hpp"

namespace drover::io::recording {

struct RecorderOptions {
    std::filesystem::path dir;
    std::string public_pem;
    std::uint64_t max_bytes{};
    std::uint32_t max_files{};  // of this engine; the oldest ones are deleted
    std::function<void(const std::string& reason)> on_stop;
};

class Recorder {
public:
    // Fails only for a bad key. A disk error or the size limit ends the recording, with on_stop.
    [[nodiscard]] static Result<std::unique_ptr<Recorder>> open(RecorderOptions options,
                                                                const Start& start);
    Recorder(const Recorder&) = delete;
    Recorder& operator=(const Recorder&) = delete;
    ~Recorder();

    // Runs one step of the engine. `effects` must be empty.
    template <class Engine, class Input, class Effect>
    void step(Engine& engine, Instant now, WallTime wall, std::vector<Input> inputs,
              std::vector<Effect>& effects) {
        if (is_recording()) {
            encode_step({hash_, Ending::none, now, wall}, inputs, plain_);
            append(now);
        }
        const FlushOnCrash guard{*this};
        engine.step(now, wall, std::move(inputs), effects);
        if (is_recording()) hash_ = hash_effects(effects, plain_);
    }

    [[nodiscard]] bool is_recording() const { return descriptor_ >= 0; }
    [[nodiscard]] const std::filesystem::path& file() const { return file_; }

private:
    // While it lives, a fatal signal on this thread writes the buffered steps.
    struct FlushOnCrash {
        explicit FlushOnCrash(Recorder& recorder);
        ~FlushOnCrash();
        static void flush();
    };

    Recorder(RecorderOptions options, RecordCipher cipher, std::string header);
    [[nodiscard]] Result<void> create_file(const std::string& role);
    void append(Instant now);
    [[nodiscard]] bool write_buffer() const;
    void finish(Ending ending);

    RecorderOptions options_;
    RecordCipher cipher_;
    std::string plain_, buffer_;
    std::filesystem::path file_;
    int descriptor_{-1};
    std::uint64_t written_{}, hash_{};
    Instant next_flush_{Instant::min()};
};

}  // namespace drover::io::recording
