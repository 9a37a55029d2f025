#include "net/http/tls_session.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <atomic>
#include <new>
#include <utility>

#include "net/http/tls_context.hpp"

namespace lockstep::net {
namespace {

// OpenSSL frees a session's 34 KiB after each record, and allocates them for the next. Sessions
// that have read this many keep theirs, as long as all of those hold less than 9 MiB.
constexpr std::uint64_t records_of_busy = 64;
constexpr int most_that_keep = 256;
std::atomic<int> sessions_that_keep = 0;

}  // namespace

// OpenSSL's own memory BIOs copy once more, and keep the largest size that they ever had.
struct TlsSession::Ends {
  static TlsSession& of(BIO* bio) { return *static_cast<TlsSession*>(BIO_get_data(bio)); }

  static int read(BIO* bio, char* into, std::size_t size, std::size_t* count) {
    std::string_view& records = of(bio).records_;
    BIO_clear_retry_flags(bio);
    *count = records.copy(into, size);
    records.remove_prefix(*count);
    if (*count == 0) BIO_set_retry_read(bio);
    return *count == 0 ? 0 : 1;
  }

  static int write(BIO* bio, const char* bytes, std::size_t size, std::size_t* count) {
    of(bio).wire_->append(bytes, size);
    *count = size;
    return 1;
  }

  static long control(BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1 : 0; }

  static const BIO_METHOD* method() {
    static const BIO_METHOD* const the_one = [] {
      BIO_METHOD* const made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "session");
      if (made == nullptr) throw std::bad_alloc();
      BIO_meth_set_read_ex(made, &read);
      BIO_meth_set_write_ex(made, &write);
      BIO_meth_set_ctrl(made, &control);
      return made;
    }();
    return the_one;
  }
};

TlsSession::TlsSession(SSL_CTX& context, bool serves, const std::string& announced)
    : ssl_(SSL_new(&context), &SSL_free) {
  BIO* const ends = ssl_ ? BIO_new(Ends::method()) : nullptr;
  if (ends == nullptr) throw std::bad_alloc();
  BIO_set_data(ends, this);
  BIO_set_init(ends, 1);
  SSL_set_bio(ssl_.get(), ends, ends);
  serves ? SSL_set_accept_state(ssl_.get()) : SSL_set_connect_state(ssl_.get());
  if (!announced.empty() && SSL_set_tlsext_host_name(ssl_.get(), announced.c_str()) != 1) fail();
}

TlsSession::~TlsSession() {
  if (keeps_buffers_) --sessions_that_keep;
}

void TlsSession::keep_buffers() {
  if (keeps_buffers_ || sessions_that_keep >= most_that_keep) return;
  ++sessions_that_keep;
  keeps_buffers_ = true;
  SSL_clear_mode(ssl_.get(), SSL_MODE_RELEASE_BUFFERS);
}

std::size_t TlsSession::decrypt(std::string_view& records, std::span<char, largest_record> text,
                                std::string& wire) {
  if (state_ == State::ended || state_ == State::failed) return 0;
  records_ = records;
  wire_ = &wire;
  std::size_t count = 0;
  if (ERR_peek_error() != 0) ERR_clear_error();  // which takes long even where there is none
  const int outcome = SSL_read_ex(ssl_.get(), text.data(), text.size(), &count);
  records = std::exchange(records_, {});
  if (state_ == State::greeting && SSL_is_init_finished(ssl_.get()) == 1) state_ = State::open;
  if (outcome == 1 && ++records_read_ % records_of_busy == 0) keep_buffers();
  if (outcome == 1) return count;
  const int why = SSL_get_error(ssl_.get(), outcome);
  if (why == SSL_ERROR_ZERO_RETURN && state_ == State::open) {
    state_ = State::ended;
  } else if (why != SSL_ERROR_WANT_READ) {
    fail();
  }
  return 0;
}

void TlsSession::encrypt(std::string_view text, std::string& wire) {
  if (!may_speak() || text.empty()) return;
  wire_ = &wire;
  std::size_t count = 0;
  if (SSL_write_ex(ssl_.get(), text.data(), text.size(), &count) != 1) fail();
}

void TlsSession::say_goodbye(std::string& wire) {
  if (!may_speak()) return;
  wire_ = &wire;
  if (SSL_shutdown(ssl_.get()) < 0) fail();
}

bool TlsSession::got_alert() const {
  return (SSL_get_shutdown(ssl_.get()) & SSL_RECEIVED_SHUTDOWN) != 0;
}

void TlsSession::fail() {
  state_ = State::failed;
  failure_ = take_tls_error();
  const long verdict = SSL_get_verify_result(ssl_.get());
  if (verdict == X509_V_OK) return;
  failure_ = std::string("its certificate is refused: ") + X509_verify_cert_error_string(verdict);
}

}  // namespace lockstep::net
