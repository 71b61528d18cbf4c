# Four voters with one operator: see docs/guide/install.md. Set `image` to your build of the Containerfile.
# Not tested on Kubernetes. packaging/check decodes this file strictly into Kubernetes' own
# types, and runs the pods' commands and probes in chroots.
apiVersion: v1
kind: Service
metadata:
  name: deliberd-peers
spec:
  clusterIP: None
  # A node becomes ready only after it has reached its peers.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: deliberd}
  ports:
    - {name: peers, port: 7701, targetPort: peers}
---
apiVersion: v1
kind: Service
metadata:
  name: deliberd
spec:
  selector: {app.kubernetes.io/name: deliberd}
  ports:
    - {name: http, port: 7700, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: deliberd
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: deliberd}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: deliberd
spec:
  serviceName: deliberd-peers
  replicas: 4
  # No node is ready without a quorum, so the pods must not wait for each other.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: deliberd}
  template:
    metadata:
      labels: {app.kubernetes.io/name: deliberd}
    spec:
      automountServiceAccountToken: false
      # Otherwise Kubernetes sets DELIBERD_PORT and similar variables.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # One voter per machine: a machine with two would take the quorum with it.
      # Delete `affinity` only for a test cluster of fewer than four machines.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: deliberd}
      containers:
        - name: deliberd
          image: deliberd
          imagePullPolicy: IfNotPresent
          command: [deliberd-member, $(POD_NAME), deliberd-0]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: DELIBERD_ANNOUNCE, value: /dns4/$(POD_NAME).deliberd-peers.$(POD_NAMESPACE).svc/tcp/7701}
            - {name: DELIBERD_HTTP, value: "0.0.0.0:7700"}
            # Terminate TLS at your ingress, and add its host name to DELIBERD_HTTP_NAMES.
            - {name: DELIBERD_INSECURE_HTTP, value: "true"}
            - {name: DELIBERD_HTTP_NAMES, value: "deliberd,deliberd.$(POD_NAMESPACE),deliberd.$(POD_NAMESPACE).svc,deliberd.$(POD_NAMESPACE).svc.cluster.local"}
            - {name: DELIBERD_LOG_FORMAT, value: json}
          ports:
            - {name: http, containerPort: 7700}
            - {name: peers, containerPort: 7701}
          # Allows an hour for an invitation, or for a migration of the data.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/deliberd}
            - {name: invitations, mountPath: /invitations, readOnly: true}
      volumes:
        - name: invitations
          secret: {secretName: deliberd-invitations, optional: true, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
