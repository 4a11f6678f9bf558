moldau_library(kerberos
    COLD acceptor.cc gss.cc initiator.cc keytab.cc memory_file.cc
    DEPS base identity io ${GSSAPI_LIBRARY} ${KRB5_LIBRARY})
